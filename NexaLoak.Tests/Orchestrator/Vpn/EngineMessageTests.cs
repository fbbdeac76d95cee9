using System.Globalization;
using Google.Protobuf;
using Microsoft.AspNetCore.Builder;
using NexaLoak.Orchestrator.Features.Vpn.Accounts;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>
/// What Xray is told, beside what another program tells it: <c>@remnawave/xtls-sdk</c> 0.8.0, whose messages are made from Xray's own files, wrote the bytes below. V2Ray is there to be asked.
/// </summary>
public sealed class EngineMessageTests
{
    private const string Label = "nexaloak-user-7-00000000";
    private const string Id = "5783a3e7-e373-51cd-8642-c83782b807c5";

    [TestCase("vless", "0a0376706e12aa010a2a787261792e6170702e70726f78796d616e2e636f6d6d616e642e416464557365724f7065726174696f6e127c0a7a080112186e6578616c6f616b2d757365722d372d30303030303030301a5c0a18787261792e70726f78792e766c6573732e4163636f756e7412400a2435373833613365372d653337332d353163642d383634322d633833373832623830376335121078746c732d727072782d766973696f6e1a046e6f6e654a00")]
    [TestCase("vmess", "0a0376706e1290010a2a787261792e6170702e70726f78796d616e2e636f6d6d616e642e416464557365724f7065726174696f6e12620a60080112186e6578616c6f616b2d757365722d372d30303030303030301a420a18787261792e70726f78792e766d6573732e4163636f756e7412260a2435373833613365372d653337332d353163642d383634322d633833373832623830376335")]
    [TestCase("trojan", "0a0376706e1291010a2a787261792e6170702e70726f78796d616e2e636f6d6d616e642e416464557365724f7065726174696f6e12630a61080112186e6578616c6f616b2d757365722d372d30303030303030301a430a19787261792e70726f78792e74726f6a616e2e4163636f756e7412260a2435373833613365372d653337332d353163642d383634322d633833373832623830376335")]
    [TestCase(null, "0a0376706e124b0a2d787261792e6170702e70726f78796d616e2e636f6d6d616e642e52656d6f7665557365724f7065726174696f6e121a0a186e6578616c6f616b2d757365722d372d3030303030303030")]
    public async Task Xray_hears_from_us_what_it_hears_from_others(string? protocol, string others)
    {
        using var folder = new TempDirectory();
        string socket = Path.Combine(folder.Path, "api.sock");
        byte[] heard = [];
        await using WebApplication engine = await EngineDouble.ListenAsync(socket, (path, message) =>
        {
            Assert.That(path, Is.EqualTo("/v2ray.core.app.proxyman.command.HandlerService/AlterInbound"), "Xray answers to it as well");
            heard = message;
            return [];
        });
        UserSeat? seat = protocol is null ? null
            : new UserSeat("vpn", protocol, "", "id", UserLists.Read(protocol == "vless" ? """{ "flow": "xtls-rprx-vision", "level": 1 }""" : """{ "level": 1 }"""));

        using var users = new EngineUsers(EngineKind.Xray, socket);
        await users.ApplyAsync(new UserChange("vpn", Label, Id, seat), EngineUsers.CallTimeout, CancellationToken.None);

        Assert.That(Describe(heard), Is.EqualTo(Describe(Convert.FromHexString(others))));
    }

    // Fields without a value may be written or not.
    private static string Describe(byte[] message)
    {
        AlterInboundRequest request = AlterInboundRequest.Parser.ParseFrom(message);
        if (!request.Operation.Type.EndsWith("AddUserOperation", StringComparison.Ordinal))
        {
            return $"{request.Tag} {request.Operation.Type} {RemoveUserOperation.Parser.ParseFrom(request.Operation.Value)}";
        }

        EngineUser user = AddUserOperation.Parser.ParseFrom(request.Operation.Value).User;
        var account = VlessAccount.Parser.WithDiscardUnknownFields(true).ParseFrom(user.Account.Value);
        return string.Create(CultureInfo.InvariantCulture, $"{request.Tag} {request.Operation.Type} {user.Level} {user.Email} {user.Account.Type} {account.ToByteString().ToBase64()}");
    }
}
