using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using QRCoder;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>Adds, shows and removes users when an operator says so.</summary>
internal sealed class UserDesk(FleetState state, FleetUpdates updates, VpnConfigurator configurator, VpnSite site, NodeDescription self, TimeProvider time)
{
    private const string Unchanged = "Nothing was changed.";
    private const string NoSeat =
        "No server lets the fleet's users in yet: give one inbound of the VPN document the client { \"id\": \"${user}\" }, and set it with 'nexaloak vpn set FILE'.";

    private long NowUnixMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Adds a user.</summary>
    /// <returns>The user's links.</returns>
    public async Task<string> AddAsync(string name, UserWish wish, bool isDryRun, CancellationToken cancellationToken)
    {
        if (!UserCommands.IsName(name))
        {
            throw new OperatorException($"'{FleetRules.ToText(name)}' is not a user's name: 1 to {UserCommands.NameLength} characters on one line, without spaces at its ends.");
        }

        UserRecord user = Patches.Apply(new UserRecord { Name = name, Id = Guid.NewGuid().ToString() }, wish.ToPatch(name), NowUnixMs);
        await updates.SendAsync(new Command { SaveUsers = new SaveUsers { Users = { user }, AreNew = true } }, isDryRun, cancellationToken);
        return isDryRun ? $"{name} would be added. {Unchanged}"
            : LinksOf(Find(name)) is var links and not NoSeat ? links
            : $"{name} was added, but has no link. {NoSeat}";
    }

    /// <summary>Changes what is given.</summary>
    public async Task<string> EditAsync(string name, UserWish wish, bool isDryRun, CancellationToken cancellationToken)
    {
        await updates.SendAsync(new Command { PatchUser = wish.ToPatch(name) }, isDryRun, cancellationToken);
        return isDryRun ? $"{name} would be updated. {Unchanged}" : Describe(Find(name));
    }

    /// <summary>Gives a user another UUID. During the grace period the old one works, and its subscription returns the new one.</summary>
    /// <returns>The new links.</returns>
    public async Task<string> RenewAsync(string name, int graceDays, bool isDryRun, CancellationToken cancellationToken)
    {
        var patch = new PatchUser { Name = name, NewId = Guid.NewGuid().ToString(), GraceDays = (uint)graceDays };
        await updates.SendAsync(new Command { PatchUser = patch }, isDryRun, cancellationToken);
        return isDryRun ? $"{name} would get new links. {Unchanged}" : LinksOf(Find(name));
    }

    /// <summary>Lets a user's limit begin anew.</summary>
    public async Task<string> ResetAsync(string name, bool isDryRun, CancellationToken cancellationToken)
    {
        await updates.SendAsync(new Command { PatchUser = new PatchUser { Name = name, ResetsUsage = true } }, isDryRun, cancellationToken);
        return isDryRun ? $"The used traffic of {name} would be reset. {Unchanged}" : Describe(Find(name));
    }

    /// <summary>Removes users.</summary>
    public async Task<string> RemoveAsync(string name, bool isDryRun, CancellationToken cancellationToken)
    {
        await updates.ReadAsync(cancellationToken);
        Find(name);
        await updates.SendAsync(new Command { RemoveUsers = new RemoveUsers { Names = { name } } }, isDryRun, cancellationToken);
        return isDryRun ? $"{name} would be removed and disconnected. {Unchanged}" : $"{name} is let in no more, and open connections end.";
    }

    /// <summary>One user with all links.</summary>
    public string Show(string name) => $"{Describe(Find(name))}\n{LinksOf(Find(name))}";

    /// <summary>The same for programs, with a picture of the first link for phones: a line of digits for each row of its squares, 1 for a dark one.</summary>
    public JsonNode ShowAsJson(string name)
    {
        string[] links = LinksOf(Find(name)).Split('\n');
        JsonNode user = UserText.ToJson(Find(name), state.View.Fleet, NowUnixMs);
        user["links"] = new JsonArray([.. links.Select(link => (JsonNode)link)]);
        using QRCodeData code = QRCodeGenerator.GenerateQrCode(links[0], QRCodeGenerator.ECCLevel.L);
        user["qr"] = links[0] == NoSeat ? null : new JsonArray([.. code.ModuleMatrix.Select(row => (JsonNode)string.Concat(row.Cast<bool>().Select(dark => dark ? '1' : '0')))]);
        return user;
    }

    /// <summary>All users, a line each.</summary>
    public string List()
    {
        IReadOnlyCollection<FleetUser> users = [.. state.View.Fleet.Users.Users.Values];
        return users.Count == 0 ? "There are no users. Add one with 'nexaloak users add NAME'." : string.Join('\n', users.Select(Describe));
    }

    /// <summary>The same for programs.</summary>
    public JsonNode ListAsJson() => new JsonArray([.. state.View.Fleet.Users.Users.Values.Select(user => UserText.ToJson(user, state.View.Fleet, NowUnixMs))]);

    private FleetUser Find(string name) => state.View.Fleet.Users.Users.GetValueOrDefault(name)
        ?? throw new OperatorException(UserCommands.NoUser(name));

    private string LinksOf(FleetUser user)
    {
        FleetData fleet = state.View.Fleet;
        IReadOnlyList<ClientServer> servers = fleet.Vpn.Version == 0 ? []
            : [.. ClientServer.In(configurator.Fill(OperatorDocument.Parse(fleet.Vpn.Text, "the document"), fleet), user, configurator.AddressIn(fleet), self.Domain, self.Domain)
                .Select(server => server with { Host = self.Domain })];

        // The fleet may serve several names. Where a censor blocks one, the others go on.
        IEnumerable<string> names = fleet.CommonNames.Where(name => name != self.Domain).Prepend(self.Domain);
        string[] links = [.. site.GateSocket.Length > 0 ? names.Select(name => SubscriptionDesk.AddressOf(servers, name)) : [], .. servers.Select(ClientLinks.Of)];
        return servers.Count == 0 ? NoSeat : string.Join('\n', links.Where(link => link.Length > 0));
    }

    private string Describe(FleetUser user) => UserText.Describe(user, state.View.Fleet, NowUnixMs);
}
