using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Sealing;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Sealing;

/// <summary>A backup is whole or refused, and those of this version are opened for ever.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class BackupFileTests
{
    private const int Piece = 64 << 10;

    [TestCase(0)]
    [TestCase(1)]
    [TestCase(Piece - 1)]
    [TestCase(Piece)]
    [TestCase(Piece + 1)]
    [TestCase((3 * Piece) + 7)]
    public void A_backup_of_any_length_comes_back_and_one_that_was_cut_or_rearranged_does_not(int length)
    {
        using var key = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        byte[] content = new byte[length];
        new Random(length).NextBytes(content);
        byte[] file = [.. BackupFile.Seal(content.Chunk(50_000), key.ExportSubjectPublicKeyInfo()).SelectMany(block => block)];
        Assert.That(BackupFile.Open(file, key), Is.EqualTo(content));

        const int Step = Piece + 16;
        int box = file.Length - length - (16 * Math.Max(1, (length + Piece - 1) / Piece));
        foreach (int cut in (int[])[0, 1, box, box + 1, box + Step, box + (2 * Step), file.Length - 17, file.Length - 16, file.Length - 1])
        {
            if (cut < file.Length)
            {
                Assert.That(() => BackupFile.Open(file.AsSpan(0, cut), key), Throws.InstanceOf<CryptographicException>(), $"cut at {cut}");
            }
        }

        if (length > 2 * Piece)
        {
            byte[] swapped = [.. file[..box], .. file[(box + Step)..(box + (2 * Step))], .. file[box..(box + Step)], .. file[(box + (2 * Step))..]];
            Assert.That(() => BackupFile.Open(swapped, key), Throws.InstanceOf<CryptographicException>(), "two pieces changed places");
        }
    }

    [Test]
    public void A_backup_with_a_changed_byte_is_refused()
    {
        using var key = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        byte[] file = [.. BackupFile.Seal([[.. "the fleet"u8]], key.ExportSubjectPublicKeyInfo()).SelectMany(block => block)];
        for (int i = 0; i < file.Length; i++)
        {
            byte[] changed = [.. file];
            changed[i] ^= 1;
            Assert.That(() => BackupFile.Open(changed, key), Throws.InstanceOf<CryptographicException>(), $"byte {i} changed");
        }
    }

    [Test]
    public void Backups_of_this_version_are_opened_for_ever()
    {
        using var key = ECDiffieHellman.Create();
        key.ImportFromPem(BoxTests.Key);
        string file = Path.Combine(Repository.Root, "NexaLoak.Tests", "Orchestrator", "Sealing", "golden", "backup");
        Assert.That(Encoding.UTF8.GetString(BackupFile.Open(Convert.FromHexString(File.ReadAllText(file).Trim()), key)), Is.EqualTo("the fleet"));
    }

    [Test]
    public void A_public_key_is_known_by_what_the_command_printed_and_by_nothing_else()
    {
        string folder = Directory.CreateTempSubdirectory("nexaloak-backup-").FullName;
        try
        {
            string file = Path.Combine(folder, "backup.key");
            string told = BackupFile.MakeKey(file);
            using var key = ECDiffieHellman.Create();
            key.ImportFromPem(File.ReadAllText(file));
            Assert.That(BackupFile.ReadKey($" {told}\n"), Is.EqualTo(key.ExportSubjectPublicKeyInfo()));
            Assert.That(BackupFile.ReadKey(told[..^4]), Is.Null);
            Assert.That(BackupFile.ReadKey(File.ReadAllText(file)), Is.Null);
            Assert.That(() => BackupFile.MakeKey(file), Throws.InstanceOf<IOException>(), "a key that opens older backups stays");
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
