using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray;

/// <summary>Who stands among the clients of which inbound.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class UserListTests
{
    private static readonly FleetUsers Users = FleetUsers.None with
    {
        Users = FleetUsers.None.Users
            .Add("anna", new FleetUser { Name = "anna", Number = 1, Id = "a", Groups = "premium,staff" })
            .Add("bob", new FleetUser { Name = "bob", Number = 2, Id = "b" }),
    };

    [Test]
    public void Users_get_in_where_their_groups_do_and_as_the_first_of_them()
    {
        JsonObject root = Prepare("""
            { "inbounds": [
                { "tag": "all", "settings": { "clients": [{ "id": "own" }, { "id": "${user:staff}", "level": 1 }, { "id": "${user}" }] } },
                { "tag": "few", "settings": { "clients": [{ "id": "${user:premium}", "flow": "x\"y" }] } } ] }
            """);

        string text = UserLists.Write(root, Users.Served(0));

        JsonNode written = JsonNode.Parse(text)!;
        Assert.That(Clients(written, 0), Is.EqualTo(["a 1 ", "b  ", "own  "]));
        Assert.That(Clients(written, 1), Is.EqualTo(["a  x\"y"]));
        Assert.That(UserLists.LabelsIn(text.Split('\n')).Distinct(), Is.EquivalentTo(Users.Served(0).Keys));
    }

    [Test]
    public void Without_its_users_a_configuration_is_the_same_whoever_they_were()
    {
        JsonObject root = Prepare("""{ "inbounds": [{ "settings": { "clients": [{ "id": "${user}" }] } }, { "settings": { "clients": [{ "password": "${user}" }, { "id": "own" }] } }], "x": "Ж" }""");

        string empty = UserLists.Write(root, FleetUsers.None.Served(0));

        Assert.That(UserLists.Without(UserLists.Write(root, Users.Served(0))), Is.EqualTo(empty));
        Assert.That(UserLists.Without(empty), Is.EqualTo(empty));
        Assert.That(Clients(JsonNode.Parse(empty)!, 0), Is.Empty);
        Assert.That(UserLists.Write(UserLists.Read(UserLists.Write(root, Users.Served(0))), FleetUsers.None.Served(0)), Is.EqualTo(empty), "it can be read again");
    }

    [Test]
    public void What_all_users_have_besides_is_no_matter_of_users()
    {
        string[] texts = [.. ((string[])["", ", \"flow\": \"xtls-rprx-vision\""]).Select(flow =>
            UserLists.Without(UserLists.Write(Prepare($$"""{ "inbounds": [{ "settings": { "clients": [{ "id": "${user}"{{flow}} }] } }] }"""), Users.Served(0))))];

        Assert.That(texts[0], Is.Not.EqualTo(texts[1]), "so the service is started again for it");
    }

    private static JsonObject Prepare(string document)
    {
        JsonObject root = UserLists.Read(document);
        UserSeat.SetApart(root);
        return root;
    }

    private static IEnumerable<string> Clients(JsonNode root, int inbound) =>
        root["inbounds"]![inbound]!["settings"]!["clients"]!.AsArray().Select(client => $"{client!["id"] ?? client["password"]} {client["level"]} {client["flow"]}");
}
