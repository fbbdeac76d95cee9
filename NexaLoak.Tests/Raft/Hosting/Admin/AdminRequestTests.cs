using System.Text;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Transport.Grpc.Admin;
using Raft.Transport.Grpc.Admin.Requests;

namespace NexaLoak.Tests.Hosting.Admin;

[Slow]
internal sealed class AdminRequestTests
{
    private AdminNodes _nodes = null!;

    [OneTimeSetUp]
    public Task Start() => (_nodes = new AdminNodes(1)).FoundAsync();

    [OneTimeTearDown]
    public async Task Stop() => await _nodes.DisposeAsync();

    [TestCase("PATCH", "/members", "add 4", 400, "invalid JSON")]
    [TestCase("PATCH", "/members", "null", 400, "The body is null")]
    [TestCase("PATCH", "/members", """{"delete":[1]}""", 400, "unknown property or a wrong value at $.delete")]
    [TestCase("PATCH", "/members", """{"remove":[-1]}""", 400, "$.remove[0]")]
    [TestCase("PATCH", "/members", """{"add":[null]}""", 400, "id of at least 1")]
    [TestCase("PATCH", "/members", """{"add":[{"id":4}]}""", 400, "Node 4 needs an address")]
    [TestCase("PATCH", "/members", """{"add":[{"id":4,"address":"x","role":"king"}]}""", 400, "voter, learner or witness")]
    [TestCase("PATCH", "/members", """{"move":[{"id":1}]}""", 400, "give its address")]
    [TestCase("PATCH", "/members", """{"add":[{"id":4,"address":"node4"}]}""", 409, "https://HOST:PORT")]
    [TestCase("PATCH", "/members", """{"remove":[9]}""", 409, "Node 9 is not a member")]
    [TestCase("PATCH", "/members", """{"remove":[1]}""", 409, "at least one voter")]
    [TestCase("PATCH", "/members", """{"add":[{"id":1}],"expectedIndex":99}""", 409, "changed concurrently")]
    [TestCase("PUT", "/leader", """{"id":0}""", 400, "at least 1")]
    [TestCase("PUT", "/leader", """{"id":7}""", 409, "Node 7 can't take over")]
    [TestCase("PUT", "/leader?id=2", "", 400, "no parameter 'id'")]
    [TestCase("PUT", "/version", """{"version":65536}""", 400, "from 1 to 65535")]
    [TestCase("PUT", "/version", """{"version":2}""", 409, "update node 1")]
    [TestCase("GET", "/status?group=a", null, 404, "no group 'a'")]
    public async Task A_bad_request_is_explained_and_changes_nothing(string method, string path, string? body, int status, string reason)
    {
        Assert.That(
            (await _nodes.ExpectAsync(status, 1, method, $"/raft{path}", body)).GetProperty("error").GetString(),
            Does.Contain(reason)
        );
        Assert.That(_nodes.Node(1).Status.ConfigurationIndex, Is.EqualTo(1));
    }

    [Test]
    public async Task A_node_that_does_not_run_is_not_added()
    {
        string body = $$"""{"add":[{"id":4,"address":"{{_nodes.AddressOf(4)}}"}]}""";
        Assert.That((await _nodes.ExpectAsync(409, 1, "PATCH", "/raft/members", body)).ToString(), Does.Contain("Start it first"));
        Assert.That(_nodes.Node(1).Status.ConfigurationIndex, Is.EqualTo(1));
    }

    [Test]
    public Task A_large_body_is_refused() => _nodes.ExpectAsync(413, 1, "PUT", "/raft/leader", new string(' ', 70_000));

    [Test]
    public void A_mutated_body_is_a_change_or_a_bad_request()
    {
        const string valid = """{"add":[{"id":4,"address":"https://a:1","role":"learner"}],"remove":[2],"move":[{"id":3,"address":"b"}]}""";
        byte[] alphabet = [.. "{}[],:\"\\u0-1e9. nl"u8, 0, 0xff];
        var random = new Random(1);
        int accepted = 0;
        for (int i = 0; i < 2_000; i++)
        {
            byte[] body = Encoding.UTF8.GetBytes(valid);
            body[random.Next(body.Length)] = alphabet[random.Next(alphabet.Length)];
            try
            {
                MembersRequest.Read(body).ToChange(ClusterConfiguration.Empty, new Dictionary<string, string>());
                accepted++;
            }
            catch (AdminException refusal)
            {
                Assert.That(refusal.Status, Is.EqualTo(400));
            }
        }

        Assert.That(accepted, Is.InRange(1, 1_000));
    }
}
