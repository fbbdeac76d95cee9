using System.IO.Compression;
using System.Security.Cryptography;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Tests.Acceptance;

/// <summary>Publishes releases on a world's stand-in for GitHub.</summary>
internal static class Releases
{
    /// <summary>The releases page of NexaLoak in a world.</summary>
    public const string Page = $"https://github.com/{Project}";

    private const string Project = "example/nexaloak/releases";

    /// <summary>Publishes a zip of the Xray on <c>PATH</c> as the tested version, and returns its SHA-256.</summary>
    public static async Task<string> PublishXrayAsync(World world)
    {
        using var content = new MemoryStream();
        await using (var zip = new ZipArchive(content, ZipArchiveMode.Create, leaveOpen: true))
        {
            await zip.CreateEntryFromFileAsync(Prerequisites.Program("xray"), "xray", CompressionLevel.Fastest);
        }

        string file = EngineArchive.OwnArchitecture == "amd64" ? "Xray-linux-64.zip" : "Xray-linux-arm64-v8a.zip";
        string path = $"XTLS/Xray-core/releases/download/v{TestedXray.Version}/{file}";
        (await world.TryAsync([World.Script("releases"), "publish", path], content.ToArray())).Require("publishing Xray");
        return Convert.ToHexStringLower(SHA256.HashData(content.ToArray()));
    }

    /// <summary>A command that replaces the pinned checksum in a copy of <c>nexaloak</c>, which has no setting that would.</summary>
    public static string Repin(string program, string checksum) =>
        $"perl -0777 -pi -e 's/{TestedXray.ChecksumFor(EngineArchive.OwnArchitecture)}|{checksum}/{checksum}/ or die q(no pin)' {program}";

    /// <summary>Publishes the package under test with its install script, as the latest release.</summary>
    /// <param name="world">The world.</param>
    /// <param name="xrayChecksum">What its program expects of Xray; <c>null</c> for the official zip's checksum.</param>
    public static Task PublishNexaLoakAsync(World world, string? xrayChecksum) =>
        world.RunAsync(
            "bash",
            "-ec",
            $"""
            cd "$(mktemp -d -p {World.Files})"
            dpkg-deb --raw-extract ../package.deb files
            {(xrayChecksum is null ? "" : Repin("files/usr/bin/nexaloak", xrayChecksum))}
            package="nexaloak_1.0.0_{EngineArchive.OwnArchitecture}.deb"
            dpkg-deb -Zgzip -z1 --build files "$package"
            '{Repository.Root}/NexaLoak.Orchestrator/Packaging/make-installer' . 1.0.0 {Page}/download/v1.0.0
            '{World.Script("releases")}' publish "{Project}/download/v1.0.0/$package" <"$package"
            '{World.Script("releases")}' publish {Project}/latest/download/install.sh <install.sh
            rm -r "$PWD"
            """
        );
}
