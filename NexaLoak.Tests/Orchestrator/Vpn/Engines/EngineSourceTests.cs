using System.Security.Cryptography;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Xray.Config;
using NUnit.Framework;
using NUnit.Framework.Constraints;

namespace NexaLoak.Tests.Orchestrator.Vpn.Engines;

/// <summary>Releases and files that an engine comes from.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class EngineSourceTests
{
    [TestCase(true, "amd64", "Xray-linux-64.zip", "SHA2-256")]
    [TestCase(false, "arm64", "v2ray-linux-arm64-v8a.zip", "SHA256")]
    public async Task A_release_is_taken_only_with_its_checksum(bool isXray, string architecture, string asset, string label)
    {
        await using ReleaseSite site = await ReleaseSite.StartAsync();
        using var release = new EngineRelease(isXray ? EngineKind.Xray : EngineKind.V2Ray, site.Url);
        site.Publish("v26.7.28", asset, [1, 2, 3], label);
        await DownloadAsync("26.7.28");
        Assert.That(() => DownloadAsync("26.7.29"), Refusal("returned status 404"));

        site.Assets[$"v26.7.28/{asset}"] = [1, 2, 4];
        Assert.That(() => DownloadAsync("26.7.28"), Refusal("but its .dgst lists"));
        site.Assets[$"v26.7.28/{asset}.dgst"] = "<html>"u8.ToArray();
        Assert.That(() => DownloadAsync("26.7.28"), Refusal("has no SHA-256 checksum"));

        Task DownloadAsync(string version) =>
            release.DownloadAsync(
                version,
                architecture,
                async content => Convert.ToHexStringLower(await SHA256.HashDataAsync(content)),
                default
            );
    }

    [Test]
    public async Task The_default_is_the_tested_Xray_or_the_newest_V2Ray()
    {
        await using ReleaseSite site = await ReleaseSite.StartAsync();
        using var xray = new EngineRelease(EngineKind.Xray, site.Url);
        using var v2ray = new EngineRelease(EngineKind.V2Ray, site.Url);
        Assert.That(() => v2ray.FindLatestAsync(default), Refusal("does not redirect to a release"));

        site.Publish("v26.3.27", "any.zip", [1]);

        Assert.That(await xray.FindLatestAsync(default), Is.EqualTo("26.7.28"));
        Assert.That(await v2ray.FindLatestAsync(default), Is.EqualTo("26.3.27"));
    }

    [Test]
    public async Task No_remote_site_can_replace_the_tested_Xray(
        [Values(null, "https://mirror.example/releases")] string? site,
        [Values("amd64", "arm64")] string architecture
    )
    {
        using var release = new EngineRelease(EngineKind.Xray, site, new ForgedSite());
        string pinned = TestedXray.ChecksumFor(architecture);

        Assert.That(() => DownloadAsync("26.7.28", ForgedSite.Checksum), Refusal($"but the tested release has {pinned}"));
        await DownloadAsync("26.7.28", pinned);
        await DownloadAsync("26.7.29", ForgedSite.Checksum);

        Task DownloadAsync(string version, string hash) =>
            release.DownloadAsync(version, architecture, _ => Task.FromResult(hash), default);
    }

    [Test]
    public void The_pinned_Xray_is_the_one_that_CI_tests() =>
        Assert.That(
            File.ReadAllLines(Path.Combine(Repository.Root, ".ci", "install-engines")),
            Does.Contain($"xray_version={TestedXray.Version}").And.Contain($"xray_sha256={TestedXray.ChecksumFor("amd64")}")
        );

    [TestCase("Xray 26.10.1", true)]
    [TestCase("Xray 26.7.29.1", true)]
    [TestCase("Xray 26.7.28", false)]
    [TestCase("Xray 26.7.28.1", false)]
    [TestCase("V2Ray 27.0.0", false)]
    public void A_newer_Xray_gets_a_warning(string name, bool isNewer)
    {
        var running = new EngineResponse(name, null, [], null, null, [], [], []);
        string[] texts =
        [
            EngineText.Describe(running),
            EngineText.DescribeRequest(running with { Name = "Xray 26.5.3", Requested = name }),
        ];

        Assert.That(texts.Select(text => text.Contains("is newer than the tested 26.7.28")), Has.All.EqualTo(isNewer));
        Assert.That(texts.Select(text => text.Contains("post-quantum") && text.Contains("Shadowrocket")), Has.All.EqualTo(isNewer));
    }

    [TestCase("Xray 26.7.28", "use 26.7.28")]
    [TestCase("Xray 26.7.28.1", "use 26.7.28.1")]
    [TestCase("Xray 26.5.3", "install 26.7.28")]
    public void The_way_back_from_a_newer_Xray_needs_no_download_if_the_fleet_has_the_file(string held, string command) =>
        Assert.That(
            EngineText.Describe(new EngineResponse("Xray 26.10.1", null, [], null, null, [new(held, "amd64", "", 1)], [], [])),
            Does.EndWith($"To go back, run 'nexaloak vpn engine {command}'.")
        );

    [TestCase("http://mirror.example/releases")]
    [TestCase("https://user:secret@mirror.example/releases")]
    [TestCase("/srv/releases")]
    public void A_site_needs_plain_https(string url) =>
        Assert.That(() => new EngineRelease(EngineKind.Xray, url), Refusal("must begin with https://"));

    [Test]
    public async Task Only_the_program_and_its_geo_files_are_unpacked()
    {
        using var folder = new TempDirectory();
        string program = await UnpackAsync(
            folder,
            EngineZip.Of(
                ("xray", EngineZip.ForeignProgram),
                ("geoip.dat", [1]),
                ("geosite.dat", [2]),
                ("../other.dat", [3]),
                ("LICENSE", [4])
            )
        );
        Assert.That(EngineArchive.ArchitectureOf(program), Is.EqualTo(EngineZip.ForeignArchitecture));
        Assert.That(
            Directory.GetFiles(folder.Path, "*", SearchOption.AllDirectories).Select(file => Path.GetRelativePath(folder.Path, file)),
            Is.EquivalentTo(["file", "out/xray", "out/geoip.dat", "out/geosite.dat"])
        );
    }

    [Test]
    public void Other_files_are_refused()
    {
        Assert.That(() => InspectAsync(EngineZip.Of(("xray.exe", [1]))), Refusal("has no file xray or v2ray"));
        Assert.That(() => InspectAsync(EngineZip.Of(("xray", [1]))[..^8]), Refusal("is damaged"));
        Assert.That(() => InspectAsync("#!/bin/sh"u8.ToArray()), Refusal("not a program that the servers can run"));
        Assert.That(() => InspectAsync([]), Refusal("not a program that the servers can run"));

        static async Task InspectAsync(byte[] content)
        {
            using var folder = new TempDirectory();
            EngineArchive.ArchitectureOf(await UnpackAsync(folder, content));
        }
    }

    private static ContainsConstraint Refusal(string text) => Throws.TypeOf<OperatorException>().With.Message.Contains(text);

    private static async Task<string> UnpackAsync(TempDirectory folder, byte[] content)
    {
        string file = Path.Combine(folder.Path, "file");
        await File.WriteAllBytesAsync(file, content);
        return await EngineArchive.UnpackAsync(file, Path.Combine(folder.Path, "out"), "xray", default);
    }

    /// <summary>Publishes the checksum of its own file for every release.</summary>
    private sealed class ForgedSite : HttpMessageHandler
    {
        public static string Checksum { get; } = new('a', 64);

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage { Content = new StringContent($"SHA2-256= {Checksum}\n") });
    }
}
