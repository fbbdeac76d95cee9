using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NexaLoak.Tests.Node;
using NexaLoak.Tests.Node.Versions;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Sessions;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Hosting;

[Parallelizable(ParallelScope.All)]
internal sealed class RemoteClientTests
{
    private static Exception[] Errors =>
        [new IOException(), new TaskCanceledException(), new NotLeaderException(new NodeId(2)), new RaftStoppedException(null)];

    [TestCaseSource(nameof(Errors))]
    public async Task A_command_is_retried_and_applied_once(Exception error)
    {
        await using var applications = new Applications(1, static raft => raft.UseSessions<JournalMachine>());
        IHost host = applications.AddWorker();
        await applications.StartAsync();
        int attempts = 0;
        await using RaftClient client = RaftClient.Connect(
            async (command, token) =>
            {
                ProposalResult result = await Applications.NodeOf(host).ForwardAsync(command, token);
                return ++attempts % 2 == 0 ? result.Reply : throw error;
            }
        );

        Assert.That((await client.ProposeAsync(NodeCluster.Command("a"))).ToArray(), Is.EqualTo("1"u8.ToArray()));
        Assert.That((attempts, host.Services.GetRequiredService<JournalMachine>().Commands.Length), Is.EqualTo((4, 1)));
    }

    [Test]
    public async Task Over_HTTP_it_skips_failed_nodes_and_reports_final_errors()
    {
        await using var applications = new Applications(2, static raft => raft.UseSessions<NotesV2>());
        WebApplication app = applications.AddWeb();

        // This founder keeps the cluster at version 1, which does not have the command "b".
        applications.AddWorker(static services => services.AddSingleton(new NotesV2(NotesV2.Mistake.SameVersion)));
        app.MapRaftCommands("/commands");
        app.MapPost("/busy", static () => Results.StatusCode(StatusCodes.Status503ServiceUnavailable));
        app.MapPost("/page", static () => "Welcome");
        await applications.StartAsync();
        using var http = new HttpClient();
        await using RaftClient client = RaftClient.Connect(
            http,
            [At("typo"), new($"http://{LoopbackPort.Reserve()}"), At("busy"), At("page"), At("commands")]
        );
        await using RaftClient misdirected = RaftClient.Connect(http, [At("typo"), At("page")]);

        await client.ProposeAsync(NodeCluster.Command("a"));
        await RequireRefusalAsync(NodeCluster.Command("b"), ProposalStatus.UnsupportedVersion);
        await RequireRefusalAsync(new byte[1 << 20], ProposalStatus.TooLarge);
        await Assert.ThatAsync(
            () => misdirected.ProposeAsync(NodeCluster.Command("a")).AsTask(),
            Throws.InvalidOperationException.With.Message.Contains("404")
        );
        await Assert.ThatAsync(
            () => misdirected.ProposeAsync(NodeCluster.Command("a")).AsTask(),
            Throws.InvalidOperationException.With.Message.Contains($"{At("page")} answered 200")
        );
        foreach (byte[] body in new[] { [], SessionCodec.Encode(SessionCommand.Configure(DateTimeOffset.UnixEpoch, new SessionLimits())) })
        {
            using var content = new ByteArrayContent(body) { Headers = { ContentType = new("application/octet-stream") } };
            using HttpResponseMessage response = await http.PostAsync(At("commands"), content);
            Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.BadRequest));
        }

        Assert.That(app.Services.GetRequiredService<NotesV2>().Text, Is.EqualTo("a"));

        Uri At(string path) => new($"{app.Urls.Single()}/{path}");

        Task RequireRefusalAsync(byte[] command, ProposalStatus reason) =>
            Assert.ThatAsync(
                () => client.ProposeAsync(command).AsTask(),
                Throws.TypeOf<ProposalDroppedException>().With.Property("Reason").EqualTo(reason).And.Message.Not.Match("dropped.*dropped")
            );
    }
}
