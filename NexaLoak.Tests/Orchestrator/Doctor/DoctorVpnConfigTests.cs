using System.Text.Json.Nodes;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Doctor;

/// <summary>The doctor on a node that cannot build its engine's config.</summary>
[Platform("Linux")]
[Parallelizable]
[Long]
internal sealed class DoctorVpnConfigTests : VpnNodeTests
{
    [Test]
    public async Task A_missing_file_is_named_with_the_remedy()
    {
        string file = Path.Combine(Path.GetDirectoryName(Files.Config)!, "id");
        await File.WriteAllTextAsync(file, V2Ray.User);
        JsonObject template = V2Ray.Document();
        template["inbounds"]![0]!["settings"]!["clients"]![0]!["id"] = "${file:id}";
        using (await ServeAsync())
        {
            await SetAsync(Write(template));
        }

        File.Delete(file);
        using ProgramRun node = await ServeAsync();
        await Eventually.HoldsAsync(
            async () =>
                (await ProgramRun.RunAsync("doctor", "--config", Files.Config)).Output.Any(line =>
                    line.Contains($"{file} is missing, and the VPN config references it. Copy it there", StringComparison.Ordinal)
                ),
            "the doctor names the file"
        );
    }
}
