using System.Numerics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Tests.Transport;

/// <summary>Which certificates the revocation lists of a file revoke, whatever else is in it.</summary>
[TestFixture]
[Parallelizable(ParallelScope.All)]
public sealed class RevokedCertificatesTests
{
    private static readonly NodeId _one = new(1);

    [Test]
    public void A_list_revokes_the_one_certificate_that_it_was_made_for()
    {
        using var authority = ClusterCertificateAuthority.Create("test");
        using NodeCertificate lost = authority.IssueNode(_one);
        using NodeCertificate successor = authority.IssueNode(_one);

        var revoked = RevokedCertificates.Parse(authority.Revoke(lost.Certificate), [authority.Certificate]);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(revoked.Contains(lost.Certificate));
            Assert.That(revoked.Contains(successor.Certificate), Is.False);
            Assert.That(revoked.Ignored, Is.Empty);
            Assert.That(RevokedCertificates.None.Contains(lost.Certificate), Is.False);
        }
    }

    [Test]
    public void Lists_count_wherever_they_stand_in_a_text([Values("", "\n\n", "\r\n", "# node 7 was stolen\n", "----------\n")] string between)
    {
        using var authority = ClusterCertificateAuthority.Create("test");
        NodeCertificate[] lost = [.. Enumerable.Range(0, 3).Select(_ => authority.IssueNode(_one))];
        string text = string.Concat(lost.Select(node => between + authority.Revoke(node.Certificate))) + between;

        var revoked = RevokedCertificates.Parse(between.Contains('\r', StringComparison.Ordinal) ? text.ReplaceLineEndings("\r\n") : text, [authority.Certificate]);

        Assert.That(lost.Select(node => revoked.Contains(node.Certificate)), Is.All.True);
        Array.ForEach(lost, static node => node.Dispose());
    }

    [TestCase("")]
    [TestCase(" \r\n\n")]
    public void An_empty_text_revokes_nothing(string text)
        => Assert.That(RevokedCertificates.Parse(text, []).Count, Is.Zero);

    [Test]
    public void A_list_that_no_authority_of_the_cluster_has_signed_revokes_nothing_and_leaves_the_others_in_force()
    {
        using var authority = ClusterCertificateAuthority.Create("test");
        using var impostor = ClusterCertificateAuthority.Create("test");
        using NodeCertificate sound = authority.IssueNode(_one);
        using NodeCertificate lost = authority.IssueNode(_one);
        var forgery = new CertificateRevocationListBuilder();
        forgery.AddEntry(sound.Certificate);
        string text = Sign(forgery, impostor) + authority.Revoke(lost.Certificate) + "-----BEGIN X509 CRL-----\nAAAA\n-----END X509 CRL-----\n"
            + authority.Certificate.ExportCertificatePem();

        var revoked = RevokedCertificates.Parse(text, [authority.Certificate]);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(revoked.Contains(sound.Certificate), Is.False);
            Assert.That(revoked.Contains(lost.Certificate));
            Assert.That(revoked.Ignored, Has.Count.EqualTo(3));
            Assert.That(revoked.Ignored[0], Does.StartWith("Part 1 ").And.Contain("no trusted authority"));
            Assert.That(revoked.Ignored[1], Does.StartWith("Part 3 ").And.Contain("malformed"));
            Assert.That(revoked.Ignored[2], Does.StartWith("Part 4 ").And.Contain("it is a CERTIFICATE"));
        }
    }

    [Test]
    public void An_authority_revokes_no_certificate_of_its_successor_that_has_the_same_number()
    {
        using var before = ClusterCertificateAuthority.Create("test");
        using var next = ClusterCertificateAuthority.Create("test");
        using NodeCertificate sound = next.IssueNode(_one);
        using NodeCertificate lost = before.IssueNode(_one);
        var list = new CertificateRevocationListBuilder();
        list.AddEntry(sound.Certificate);
        list.AddEntry(lost.Certificate);

        var revoked = RevokedCertificates.Parse(Sign(list, before), [next.Certificate, before.Certificate]);

        Assert.That(revoked.Contains(lost.Certificate));
        Assert.That(revoked.Contains(sound.Certificate), Is.False);
    }

    [Test]
    public void A_list_that_names_nobody_is_in_order()
    {
        using var authority = ClusterCertificateAuthority.Create("test");

        var revoked = RevokedCertificates.Parse(Sign(new CertificateRevocationListBuilder(), authority), [authority.Certificate]);

        Assert.That(revoked.Count, Is.Zero);
        Assert.That(revoked.Ignored, Is.Empty);
    }

    [Test]
    public void A_text_that_ends_too_early_is_refused_as_a_whole()
    {
        using var authority = ClusterCertificateAuthority.Create("test");
        using NodeCertificate lost = authority.IssueNode(_one);
        string list = authority.Revoke(lost.Certificate);
        string end = list.TrimEnd();

        for (int length = 1; length < end.Length; length++)
        {
            Assert.That(() => RevokedCertificates.Parse(list[..length], [authority.Certificate]), Throws.TypeOf<CertificateException>(), $"{length} characters");
        }

        Assert.That(
            () => RevokedCertificates.Parse(list[..100] + '\n' + list, [authority.Certificate]),
            Throws.TypeOf<CertificateException>().With.Message.Contains("Part 1 is cut off"));
    }

    [Test]
    public void A_damaged_list_never_revokes_another_certificate([Values] bool inText)
    {
        using var authority = ClusterCertificateAuthority.Create("test");
        using NodeCertificate lost = authority.IssueNode(_one);
        string list = authority.Revoke(lost.Certificate);
        PemFields fields = PemEncoding.Find(list);
        byte[] sound = inText ? System.Text.Encoding.ASCII.GetBytes(list) : Convert.FromBase64String(list[fields.Base64Data]);

        for (int bit = 0; bit < 8 * sound.Length; bit++)
        {
            byte[] damaged = [.. sound];
            damaged[bit / 8] ^= (byte)(1 << (bit % 8));
            string text = inText ? System.Text.Encoding.Latin1.GetString(damaged) : PemEncoding.WriteString("X509 CRL", damaged);
            try
            {
                var revoked = RevokedCertificates.Parse(text, [authority.Certificate]);
                Assert.That(revoked.Count, Is.EqualTo(revoked.Contains(lost.Certificate) ? 1 : 0), $"bit {bit}");
            }
            catch (CertificateException)
            {
                // Refused as a whole.
            }
        }
    }

    [Test]
    public void An_authority_revokes_its_own_certificates_only()
    {
        using var authority = ClusterCertificateAuthority.Create("test");
        using var other = ClusterCertificateAuthority.Create("test");
        using NodeCertificate node = other.IssueNode(_one);

        Assert.That(() => authority.Revoke(node.Certificate), Throws.TypeOf<CertificateException>().With.Message.Contains("another authority"));
    }

    [Test]
    public async Task Others_who_look_at_dates_take_a_list_on_any_day()
    {
        using var authority = ClusterCertificateAuthority.Create("test", TimeSpan.FromDays(36500));
        using var folder = new TemporaryFolder();
        authority.Save(folder.File("ca.crt"), folder.File("ca.key"));
        using NodeCertificate lost = authority.IssueNode(_one, validity: TimeSpan.FromDays(30000));
        lost.Save(folder.File("node.crt"), folder.File("node.key"));
        File.WriteAllText(folder.File("revoked.pem"), authority.Revoke(lost.Certificate));
        foreach (DateTimeOffset day in new[] { DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddYears(60) })
        {
            string[] arguments = ["verify", "-attime", $"{day.ToUnixTimeSeconds()}", "-crl_check", "-CAfile", "ca.crt", "-CRLfile", "revoked.pem", "node.crt"];
            string errors = (await ProgramRun.RunCommandAsync(["-C", folder.FullName, "openssl", .. arguments])).ErrorText;

            Assert.That(errors, Does.Contain("certificate revoked").And.Not.Contain("CRL"));
        }
    }

    private static string Sign(CertificateRevocationListBuilder list, ClusterCertificateAuthority authority)
        => PemEncoding.WriteString(
            "X509 CRL", list.Build(authority.Certificate, BigInteger.One, DateTimeOffset.UtcNow.AddDays(1), HashAlgorithmName.SHA256)) + '\n';
}
