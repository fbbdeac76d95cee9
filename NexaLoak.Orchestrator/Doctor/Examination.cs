using System.Net;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Doctor.Firewall;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Doctor;

/// <summary>All checks.</summary>
internal static class Examination
{
    /// <summary>Looks at everything at once.</summary>
    /// <returns>The findings, in the same order each time.</returns>
    public static async Task<IReadOnlyList<(string Check, Finding Finding)>> RunAsync(Patient patient, TimeProvider time, CancellationToken cancellationToken)
    {
        using var launcher = new ChildLauncher();
        IDoctorCheck[] ofPackage = patient.Configuration.File == PackageLayout.ConfigurationFile
            && await NodeUnit.FindAsync(launcher, cancellationToken) is { } unit
                ? [new FilesCheck(unit, launcher), new DataDirectoryCheck(), new UnitCheck(unit, launcher), new PackageUnitsCheck()]
                : [];
        IDoctorCheck[] checks =
        [
            .. patient.Status is { } status ? [new StatusCheck(status)] : (IDoctorCheck[])[],
            new ClockCheck(time),
            new PortsCheck(),
            new MembersCheck(),
            .. patient.IsRunning ? [] : (IDoctorCheck[])[new DomainCheck(time)],
            .. CloudsCheck.AppliesTo(patient) ? (IDoctorCheck[])[new CloudsCheck()] : [],
            new DiskCheck(),
            new CertificateCheck(),
            .. patient.IsRunning ? [] : (IDoctorCheck[])[new VpnCheck(time)],
            new MemoryCheck(),
            .. patient.Configuration.Connections.Networks is { } table ? (IDoctorCheck[])[new NetworksCheck(table)] : [],
            .. IPAddress.IsLoopback(patient.Configuration.Address) ? [] : (IDoctorCheck[])[new AddressCheck(), new FirewallCheck()],
            .. ofPackage,
        ];
        return await Task.WhenAll(checks.Select(async check => (check.Name, await LookAsync(check, patient, cancellationToken))));
    }

    private static async Task<Finding> LookAsync(IDoctorCheck check, Patient patient, CancellationToken cancellationToken)
    {
        try
        {
            return await check.LookAsync(patient, cancellationToken);
        }
        catch (OperatorException trouble)
        {
            return Finding.Wrong(trouble.Message);
        }
    }
}
