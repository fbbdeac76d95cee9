using System.Net;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features;

namespace NexaLoak.Orchestrator.Doctor;

/// <summary>Compares the node's address with the machine's interfaces and with the address that the fleet lists.</summary>
internal sealed class AddressCheck : IDoctorCheck
{
    /// <inheritdoc/>
    public string Name => "address";

    /// <summary>A pure function.</summary>
    /// <param name="name">The node's name.</param>
    /// <param name="own">The address that it runs at.</param>
    /// <param name="isLocal">Whether an interface has that address.</param>
    /// <param name="listed">Its entry in its status; <c>null</c> while it does not run.</param>
    public static Finding Evaluate(string name, string own, bool isLocal, ServerStatus? listed)
    {
        string remedy = $"If the public address has changed, run 'nexaloak servers address set {name}=ADDRESS' on a voter.";
        return listed switch
        {
            { Address: { Length: > 0 } old } when old != own => Finding.Wrong(
                $"{name} is at {own}, but the fleet lists it at {old}. If that lasts for a minute, run "
                    + $"'nexaloak servers address set {name}={own}' on a voter, and name all other servers that have moved too."
            ),
            _ when isLocal => Finding.Ok($"This machine has the address {own}."),
            { Through.Count: > 0 } => Finding.Ok($"Users reach {name} through {string.Join(", ", listed.Through)}."),
            { State: "healthy" } => Finding.Ok(
                $"No interface has {own}, as is usual behind NAT. The fleet reports {name} as healthy there."
            ),
            { State: "down" or "crashed" } => Finding.Wrong($"No interface has {own}, and the VPN does not work there. {remedy}"),
            _ => Finding.Hint(
                $"No interface has {own}, and a server behind NAT cannot see whether that address still leads to it. {remedy}"
            ),
        };
    }

    /// <inheritdoc/>
    public Task<Finding> LookAsync(Patient patient, CancellationToken cancellationToken)
    {
        (string name, IPAddress own) = (patient.Configuration.Self.Name, patient.Configuration.Address);
        bool isLocal = LocalAddresses.Contain(new LocalAddresses().Read(), own);
        return Task.FromResult(
            Evaluate(name, own.ToString(), isLocal, patient.Status?.Servers?.FirstOrDefault(server => server.Id == name))
        );
    }
}
