using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Compatibility.Marzban;
using NexaLoak.Orchestrator.Features.Users.Administration;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Fuzzing;

public sealed class MarzbanFuzzTests
{
    private const string User = """
        { "username": "anna", "status": "active", "expire": 2000000000, "data_limit": 5, "data_limit_reset_strategy": "month",
          "on_hold_expire_duration": 60, "note": "x", "next_plan": { "expire": 0 }, "inbounds": { "trojan": ["in"] },
          "proxies": { "vless": {}, "trojan": { "password": "secret" } } }
        """;

    [Test]
    public void User_objects() => Fuzzer.Run(500, new JsonMutator([User], "on_hold", "disabled", "id").Next, input =>
        {
            JsonObject body = Fuzzer.Result(
                V2Input.ReadBodyAsync(new DefaultHttpContext { Request = { Body = new MemoryStream(input) } }.Request)
            );
            MarzbanInbound[] inbounds = [new("in", "trojan", "tcp", "tls", 443, ["premium"])];
            long expiry = ChangeMapping.ForUser(MarzbanRequests.ToCreate(body, inbounds, 1), isOnHold: false, 1).Patch.ExpiresUnixMs;
            Fuzzer.Require(body["expire"]?.ToString() != "2000000000" || expiry == 2_000_000_000_000, "the expiry is kept");
            return true;
        });
}
