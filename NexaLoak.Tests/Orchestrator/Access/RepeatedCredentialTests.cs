using System.Net;
using NexaLoak.Orchestrator.Api.Operator;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Access;

/// <summary>Requests that create a credential, repeated under one idempotency key.</summary>
[Platform("Linux")]
[Parallelizable]
[Long]
public sealed class RepeatedCredentialTests
{
    [Test]
    public async Task A_repeated_request_never_returns_a_credential_that_the_fleet_does_not_know()
    {
        await using ApiNode node = await ApiNode.StartAsync();
        foreach (string path in (string[])["tokens/bot", "log-in-links", "probes/home", "join-token"])
        {
            await node.CallAsync("POST", path, null, (OperatorClient.KeyHeader, "first"));
            (HttpStatusCode status, string body) = await node.SendAsync("POST", path, null, (OperatorClient.KeyHeader, "first"));

            Assert.That(status, Is.EqualTo(HttpStatusCode.Conflict), path);
            Assert.That(body, Does.Contain("already created").And.Contain("with a new key"));
            await node.CallAsync("POST", path, null, (OperatorClient.KeyHeader, "second"));
        }
    }
}
