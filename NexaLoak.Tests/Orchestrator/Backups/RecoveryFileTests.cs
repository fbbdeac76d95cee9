using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Recovery;
using NexaLoak.Tests.Orchestrator.Fuzzing;
using NUnit.Framework;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Tests.Orchestrator.Backups;

/// <summary>The recovery file, as it comes back from editors, mail programs and password managers.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class RecoveryFileTests : IDisposable
{
    private static readonly RecoveryFile Sample = new(NewAuthority(), [NewKey(), NewKey()]);
    private static readonly string Text = Sample.ToText();

    private static readonly Dictionary<string, byte[]> Copies = new()
    {
        ["CRLF and BOM"] = [.. Encoding.UTF8.Preamble, .. Encoding.UTF8.GetBytes(Text.ReplaceLineEndings("\r\n"))],
        ["UTF-16"] = [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(Text)],
        ["one line"] = Encoding.UTF8.GetBytes(Text.Replace('\n', ' ')),
        ["no line breaks"] = Encoding.UTF8.GetBytes(Text.ReplaceLineEndings("")),
        ["indented"] = Encoding.UTF8.GetBytes(Text.ReplaceLineEndings("\n\u00a0\t")),
        ["with notes"] = Encoding.UTF8.GetBytes($"My fleet:\n{Text}\nSent from my phone"),
    };

    private readonly TemporaryFolder _folder = new();

    private static string[] CopyNames => [.. Copies.Keys];

    public void Dispose() => _folder.Dispose();

    [TestCaseSource(nameof(CopyNames))]
    public void A_copy_has_the_same_keys(string name) => Assert.That(Read(Copies[name]).ToText(), Is.EqualTo(Text));

    [Test]
    public void A_truncated_file_is_refused_or_has_its_CA_and_whole_keys()
    {
        for (int length = 0; length < Text.Length; length += 11)
        {
            try
            {
                string kept = RecoveryFile.Parse(Text[..length]).ToText();
                Assert.That(Text, Does.StartWith(kept));
                Assert.That(kept, Does.Contain(Sample.Authority!.Key));
            }
            catch (InvalidDataException error)
            {
                Assert.That(error.Message, Does.Contain("truncated").Or.Contain("not a recovery file"));
            }
        }
    }

    [TestCase("")]
    [TestCase("nexaloak-backup-AAAA")]
    [TestCase("-----BEGIN OPENSSH PRIVATE KEY-----\nAAAA\n-----END OPENSSH PRIVATE KEY-----\n")]
    public void Another_file_is_refused_with_the_remedy(string content) =>
        Assert.That(
            () => Read(Encoding.UTF8.GetBytes(content)),
            Throws.TypeOf<OperatorException>().With.Message.Contains("copy can't be used: It is not a recovery file. Name the recovery.pem")
        );

    [Test]
    public void Mutated_files_are_read_or_refused() => Fuzzer.Run(200, ByteMutator.Of(Text), input =>
        {
            RecoveryFile file = Read(input);
            _ = file.Authority?.Cluster;
            return OpenedBackup.FindKey(new byte[200], file) is null;
        });

    [Test]
    public void The_file_in_a_directory_gains_keys_and_loses_none()
    {
        SavedAuthority.Provide(_folder.FullName, "nl-1", Sample.Authority);
        RecoveryFile first = new(null, [Sample.BackupKeys[0]]),
            second = new(NewAuthority(), [Sample.BackupKeys[1]]);

        Array.ForEach([first, second, first, RecoveryFile.Empty], keys => keys.AddTo(_folder.FullName));

        Assert.That(File.ReadAllText(_folder.File(RecoveryFile.Name)), Is.EqualTo(Text));
    }

    [Test]
    public void The_CA_of_another_fleet_is_replaced_by_a_new_one_and_that_is_kept()
    {
        SavedAuthority.Provide(_folder.FullName, "nl-2", Sample.Authority);
        string created = File.ReadAllText(_folder.File("ca.key"));
        SavedAuthority.Provide(_folder.FullName, "nl-2", saved: null);

        using ClusterCertificateAuthority authority = SavedAuthority.Load(_folder.FullName);
        Assert.That((authority.ClusterId, File.ReadAllText(_folder.File("ca.key"))), Is.EqualTo(("nl-2", created)));
    }

    private static string NewKey()
    {
        using var key = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        return key.ExportPkcs8PrivateKeyPem();
    }

    private static SavedAuthority NewAuthority()
    {
        using var authority = ClusterCertificateAuthority.Create("nl-1");
        return SavedAuthority.Of(authority);
    }

    private RecoveryFile Read(byte[] content)
    {
        File.WriteAllBytes(_folder.File("copy"), content);
        return RecoveryFile.Read(_folder.File("copy"));
    }
}
