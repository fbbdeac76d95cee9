using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Tests.Orchestrator.Subscriptions.Site;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

[Parallelizable]
public sealed class CertificateFileTests
{
    private const int Threads = 4;
    private const int Certificates = 20;

    [Test]
    public async Task Threads_that_need_a_new_certificate_at_once_all_get_the_whole_file()
    {
        using var files = new SiteFiles();
        for (int round = 0; round < Certificates; round++)
        {
            string pem = files.Certificate.Pem = $"certificate {round}";
            using var start = new Barrier(Threads);

            string Read()
            {
                start.SignalAndWait();
                return File.ReadAllText(new CertificateFile(files.Server, files.Certificate).Provide());
            }

            string[] contents = await Task.WhenAll(
                from _ in Enumerable.Range(0, Threads)
                select Task.Factory.StartNew(Read, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)
            );

            Assert.That(contents, Is.All.EqualTo(pem));
        }
    }
}
