using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Doctor;

/// <summary>Asks systemd whether the node's unit runs, and whether the engine's own unit runs beside the node's engine.</summary>
internal sealed class UnitCheck(NodeUnit unit, ChildLauncher launcher) : IDoctorCheck
{
    /// <inheritdoc/>
    public string Name => "unit";

    /// <inheritdoc/>
    public async Task<Finding> LookAsync(Patient patient, CancellationToken cancellationToken)
    {
        if (unit.IsFailing)
        {
            string reason = await unit.ReadLastErrorAsync(cancellationToken) ?? "'journalctl -u nexaloak' shows why.";
            return Finding.Wrong($"{NodeUnit.Name} fails: {reason}");
        }

        string state = unit.IsActive ? $"{NodeUnit.Name} is running." : $"{NodeUnit.Name} is not running: run 'systemctl start nexaloak'.";
        VpnSettings vpn = patient.Configuration.Vpn;
        if (vpn.Run is VpnRun.Child
            && (await ProgramOutcome.OfAsync(launcher, ["systemctl", "is-active", "--", vpn.Unit], cancellationToken)).IsSuccess)
        {
            return Finding.Hint($"{state} {vpn.Unit} runs a second proxy, which the fleet does not control (Debian's is on port 10086): "
                + $"run 'systemctl disable --now {vpn.Unit}'.");
        }

        return unit.IsActive ? Finding.Ok(state) : Finding.Hint(state);
    }
}
