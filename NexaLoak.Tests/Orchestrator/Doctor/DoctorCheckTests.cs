using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Doctor;
using NexaLoak.Orchestrator.Hosting;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Doctor;

/// <summary>Checks whose trouble takes another time, or another machine.</summary>
public sealed class DoctorCheckTests
{
    [TestCase(-60, " s behind ")]
    [TestCase(60, " s ahead of ")]
    public async Task A_clock_that_is_wrong(int seconds, string words)
    {
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        using var files = new FleetFiles(cloud);

        Finding finding = await new ClockCheck(new ShiftedTime(TimeSpan.FromSeconds(seconds))).LookAsync(PatientOf(files), CancellationToken.None);

        Assert.That(finding.State, Is.EqualTo(FindingState.Wrong));
        Assert.That(finding.Text, Does.Contain(words).And.Contain("timedatectl"));
    }

    [Test]
    public async Task A_certificate_must_be_readable()
    {
        using var files = new FleetFiles();
        Patient patient = PatientOf(files);
        Assert.That((await new CertificateCheck().LookAsync(patient, CancellationToken.None)).State, Is.EqualTo(FindingState.Ok));

        await File.WriteAllTextAsync(patient.Configuration.Tls.Certificate, "damaged");

        Assert.That((await new CertificateCheck().LookAsync(patient, CancellationToken.None)).Text, Does.Contain("can't be used"));
    }

    [TestCase("", "0", nameof(FindingState.Ok), "No swap")]
    [TestCase("/dev/sda2 partition 1 0 -2\n", "0", nameof(FindingState.Hint), "swapoff")]
    [TestCase("", "unlimited", nameof(FindingState.Hint), "ulimit -c 0")]
    public async Task Memory_that_gets_to_a_disk(string swap, string limit, string state, string words)
    {
        using var files = new FleetFiles();
        (string swaps, string limits) = (Path.Combine(files.Root, "swaps"), Path.Combine(files.Root, "limits"));
        await File.WriteAllTextAsync(swaps, $"Filename Type Size Used Priority\n{swap}");
        await File.WriteAllTextAsync(limits, $"Limit                     Soft Limit           Hard Limit           Units     \nMax core file size        {limit}  unlimited  bytes\n");

        Finding finding = await new MemoryCheck(swaps, limits).LookAsync(PatientOf(files), CancellationToken.None);

        Assert.That(finding.State.ToString(), Is.EqualTo(state));
        Assert.That(finding.Text, Does.Contain(words));
    }

    private static Patient PatientOf(FleetFiles files) => new(NodeConfigurationReader.Read(files.Config), Votes: true, IsRunning: false);

    private sealed class ShiftedTime(TimeSpan shift) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UtcNow + shift;
    }
}
