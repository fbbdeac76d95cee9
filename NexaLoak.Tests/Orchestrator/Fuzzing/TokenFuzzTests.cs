using System.Buffers.Binary;
using System.Buffers.Text;
using System.Net;
using System.Numerics;
using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Membership.Locations;
using NexaLoak.Orchestrator.Features.Mesh.Guests;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Orchestrator.Providers.Shell;
using NexaLoak.Orchestrator.Remote;
using NexaLoak.Orchestrator.Xray.Config;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Fuzzing;

/// <summary>Tokens, keys and other values of one line.</summary>
public sealed class TokenFuzzTests
{
    private const string Key = "AQIDBAUGBwgJCgsMDQ4PEBESExQVFhcYGRobHB0eHyA";

    private static readonly string Join = new JoinToken(new byte[32], new byte[16], [IPEndPoint.Parse("203.0.113.1:7401")]).ToString();

    private static readonly Dictionary<string, (string Sample, Func<string, object?> Parse)> Parsers = new()
    {
        ["join token"] = (Join, text => JoinToken.TryParse(text, out JoinToken? token) ? token : null),
        ["domain"] = (" VPN.ex\u00e4mple.com.", text => DomainName.TryParse(text, out string domain) ? domain : null),
        ["size"] = ("1.5 GB", text => ByteSize.Read(text)),
        ["server title"] = ("Франкфурт 🚀", TypedTitle.Parse),
        ["country"] = (" U.K. ", TypedCountry.Parse),
        ["SSH target"] = ("root@203.0.113.1:22", SshTarget.Parse),
        ["SSH key"] = ("AAAAC3NzaC1lZDI1NTE5AAAAIAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8g", SshPublicKey.Normalize),
        ["REALITY key"] = (Key, RealityKey.Parse),
        ["WireGuard key"] = ($"{Key}=", WireGuardKey.Parse),
        ["provider token"] = ($"Bearer {Key}", ProviderTokenText.Parse),
        ["mesh settings"] = ("JitterTolerance=5 StaticMode=on", text => MeshText.ParseSettings(text.Split(' '))),
        ["mesh latency"] = ("12.5", text => MeshText.ParseLatency("n1", "n2", text)),
        ["access log"] = (
            "2030/01/01 00:00:00 from tcp:203.0.113.9:50000 accepted tcp:example.com:443 [in >> out] email: nexaloak-user-1-a",
            text => AccessEntry.Parse(text, TimeSpan.Zero)
        ),
    };

    private static string[] Names => [.. Parsers.Keys];

    [TestCaseSource(nameof(Names))]
    public void Values(string name)
    {
        (string sample, Func<string, object?> parse) = Parsers[name];
        Fuzzer.Run(300, ByteMutator.Of(sample), input => parse(Encoding.UTF8.GetString(input)) is not null);
    }

    [Test]
    public void Join_tokens_with_a_valid_checksum()
    {
        string prefix = Join[..(Join.IndexOf('-', StringComparison.Ordinal) + 1)];
        byte[] content = Base64Url.DecodeFromChars(Join.AsSpan(prefix.Length))[..^sizeof(uint)];
        Fuzzer.Run(
            500,
            random => ByteMutator.Mutate(random, content),
            input =>
            {
                byte[] checksum = new byte[sizeof(uint)];
                BinaryPrimitives.WriteUInt32BigEndian(checksum, ~input.Aggregate(uint.MaxValue, BitOperations.Crc32C));
                string text = prefix + Base64Url.EncodeToString([.. input, .. checksum]);
                bool isToken = JoinToken.TryParse(text, out JoinToken? token);
                Fuzzer.Require(!isToken || token!.ToString() == text, "a token is read without loss");
                return isToken;
            }
        );
    }

    [Test]
    public void A_probe_key_with_an_unknown_curve_is_reported_as_damaged()
    {
        using ECDsa key = Corpus.Key();
        byte[] damaged = key.ExportPkcs8PrivateKey();
        byte[] curve = Convert.FromHexString("2A8648CE3D030107");
        damaged[damaged.AsSpan().IndexOf(curve)] = 0x2D;
        var token = new ProbeToken("home", damaged, "vpn.example.com", 443, "page", true, [], []);

        Assert.That(() => token.OpenKey(), Throws.TypeOf<NexaLoak.Orchestrator.OperatorException>().With.Message.Contains("damaged"));
    }

    [Test]
    public void Probe_tokens()
    {
        const string Prefix = "nexaloak-probe1-";
        using ECDsa key = Corpus.Key();
        var valid = new ProbeToken("home", key.ExportPkcs8PrivateKey(), "vpn.example.com", 443, "page", true, ["203.0.113.1:443"], []);
        string json = Encoding.UTF8.GetString(Base64Url.DecodeFromChars(valid.ToString().AsSpan(Prefix.Length)));
        Fuzzer.Run(300, new JsonMutator([json], "AAAA").Next, input =>
        {
            if (!ProbeToken.TryParse(Prefix + Base64Url.EncodeToString(input), out ProbeToken? token))
            {
                return false;
            }

            // What the agent does with it.
            token.OpenKey().Dispose();
            _ = (new IPEndPoint(IPAddress.Loopback, token.Port), token.Servers.Select(IPEndPoint.Parse).ToList());
            Fuzzer.Require(Uri.CheckHostName(token.Domain) is not UriHostNameType.Unknown, "the domain can be resolved");
            return true;
        });
    }
}
