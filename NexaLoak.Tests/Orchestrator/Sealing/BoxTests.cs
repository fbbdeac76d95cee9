using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Sealing;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Sealing;

/// <summary>What is sealed stays so, and old boxes can be opened for ever: the bytes are part of the fleet's state.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class BoxTests
{
    /// <summary>The key that the golden files are for.</summary>
    internal const string Key = """
        -----BEGIN PRIVATE KEY-----
        MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgcWhF3nWQoGvRngFU
        c+1KB6gMp2yPd49tJmEi74XB/lqhRANCAATYmby54TdQwgv6aqSJdCRP7YzC8Trv
        Cc6lfTo3oJ/w3ip5lz5oqmt4vpwnjVzx6hoMxyLJDrcAgHnbpIPwe2M9
        -----END PRIVATE KEY-----
        """;

    [Test]
    public void Only_the_holder_of_the_key_opens_a_box_and_only_for_what_it_was_made()
    {
        using var own = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        using var other = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        byte[] box = Box.Seal("a secret"u8, own.ExportSubjectPublicKeyInfo(), "for a test");

        Assert.That(Encoding.UTF8.GetString(Box.Open(box, own, "for a test")), Is.EqualTo("a secret"));
        Assert.That(() => Box.Open(box, other, "for a test"), Throws.InstanceOf<CryptographicException>());
        Assert.That(() => Box.Open(box, own, "for something else"), Throws.InstanceOf<CryptographicException>());
        Assert.That(Box.Seal("a secret"u8, own.ExportSubjectPublicKeyInfo(), "for a test"), Is.Not.EqualTo(box));
    }

    [Test]
    public void A_box_with_a_changed_or_missing_byte_is_refused()
    {
        using var own = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        byte[] box = Box.Seal("a secret"u8, own.ExportSubjectPublicKeyInfo(), "x");
        for (int i = 0; i < box.Length; i++)
        {
            byte[] changed = [.. box];
            changed[i] ^= 1;
            Assert.That(() => Box.Open(changed, own, "x"), Throws.InstanceOf<CryptographicException>(), $"byte {i} changed");
            Assert.That(() => Box.Open(box.AsSpan(0, i), own, "x"), Throws.InstanceOf<CryptographicException>(), $"cut at {i}");
        }
    }

    [Test]
    public void Boxes_and_secrets_of_this_version_are_read_for_ever()
    {
        using var key = ECDiffieHellman.Create();
        key.ImportFromPem(Key);
        string folder = Path.Combine(Repository.Root, "NexaLoak.Tests", "Orchestrator", "Sealing", "golden");

        var stateKey = StateKey.Open(7, Read("box"), key, "c1", "n1");

        Assert.That(Encoding.UTF8.GetString(stateKey.Unseal(Read("secret"), "c1", "cloudflare")), Is.EqualTo("a token"));

        byte[] Read(string name) => Convert.FromHexString(File.ReadAllText(Path.Combine(folder, name)).Trim());
    }

    [Test]
    public void A_secret_is_bound_to_its_name_its_cluster_and_its_key()
    {
        var key = StateKey.Create(3);
        byte[] secret = key.Seal("a token"u8, "c1", "cloudflare");
        Assert.That(key.Unseal(secret, "c1", "cloudflare"), Is.EqualTo("a token"u8.ToArray()));
        Assert.That(() => key.Unseal(secret, "c1", "other"), Throws.InstanceOf<CryptographicException>());
        Assert.That(() => key.Unseal(secret, "c2", "cloudflare"), Throws.InstanceOf<CryptographicException>());
        Assert.That(() => StateKey.Create(3).Unseal(secret, "c1", "cloudflare"), Throws.InstanceOf<CryptographicException>());
        Assert.That(() => StateKey.Create(4).Unseal(secret, "c1", "cloudflare"), Throws.InstanceOf<CryptographicException>());
        for (int i = 0; i < secret.Length; i++)
        {
            byte[] changed = [.. secret];
            changed[i] ^= 1;
            Assert.That(() => key.Unseal(changed, "c1", "cloudflare"), Throws.InstanceOf<CryptographicException>(), $"byte {i} changed");
            Assert.That(() => key.Unseal(secret.AsSpan(0, i), "c1", "cloudflare"), Throws.InstanceOf<CryptographicException>(), $"cut at {i}");
        }
    }
}
