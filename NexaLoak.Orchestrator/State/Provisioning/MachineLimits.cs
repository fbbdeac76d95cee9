using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Provisioning;

/// <summary>How much the fleet may rent by itself. Whatever goes wrong, it costs no more than this.</summary>
/// <param name="Machines">Servers at a time, those that are not deleted yet included.</param>
/// <param name="PerHour">New ones in an hour.</param>
/// <param name="PerDay">New ones in a day.</param>
/// <param name="MonthlyCents">What all of them may cost a month, in hundredths.</param>
internal sealed record MachineLimits(int Machines, int PerHour, int PerDay, long MonthlyCents)
{
    /// <summary>What a command and a snapshot hold of it.</summary>
    public MachineLimitsRecord ToRecord() =>
        new() { Machines = (uint)Machines, PerHour = (uint)PerHour, PerDay = (uint)PerDay, MonthlyCents = (ulong)MonthlyCents };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static MachineLimits? From(MachineLimitsRecord? record) =>
        record is null ? null : new MachineLimits((int)record.Machines, (int)record.PerHour, (int)record.PerDay, (long)record.MonthlyCents);
}
