using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>Adds a path to the VPN config of a setup, or removes one. Pure functions.</summary>
internal static class PathEditor
{
    /// <summary>The config with the path after the existing ones. An inbound that already has it stays as it is.</summary>
    /// <exception cref="OperatorException">The path is invalid, or no inbound can have it.</exception>
    public static JsonObject Add(AccessSetup setup, PathRequest request)
    {
        JsonObject path = ToJson(request);
        if (IsLocal(HostOf(request.Address)) && !IsLocal(setup.Address))
        {
            throw OperatorException.Invalid(
                "address: an app would connect to its own device. Give the public address of the proxy or CDN."
            );
        }

        JsonObject root = Parse(setup);
        Dictionary<string, Inbound> inbounds = Find(root, setup, request.Inbound);
        OfferedLink[] links = Try(setup, request.Inbound, path);
        OfferedLink[] usable =
        [
            .. links
                .Where(link => link.Server is { } entry && (request.Inbound is not null || CanHaveName(entry, setup.Names)))
                .OrderBy(link => link.Server!.Port != setup.Port),
        ];
        if (usable.Length == 0)
        {
            throw OperatorException.Invalid(
                links.All(link => link.Server is null)
                    ? $"The inbound {links[0].Inbound} cannot have this path: {links[0].Refusal}."
                    : "Another site's SNI needs an inbound with REALITY. Add one with 'nexaloak vpn paths add-reserves', "
                        + "or name an inbound that has a certificate for this SNI."
            );
        }

        OfferedLink[] chosen = [.. ClientCore.All.Select(core => Choose(core, usable))];
        RequireNewLink(setup, chosen);
        Array.ForEach(chosen, link => Append(inbounds[link.Inbound], path));

        return root;
    }

    /// <summary>The paths that a changed config adds.</summary>
    public static OfferedLink[] Added(AccessSetup setup, JsonObject changed) =>
        [
            .. LinksOf(setup with { Template = changed.ToJsonString(ReadableJson.Options) })
                .ExceptBy(LinksOf(setup).Select(link => link.Path.ToId()), link => link.Path.ToId()),
        ];

    /// <summary>Whether any active user was given a path.</summary>
    public static bool IsGivenOut(AccessSetup stable, string id, long nowUnixMs) =>
        AccessOffer.Of(stable)?.Paths.Any(links => HasId(links[0], id)) is true
        && stable.Users.Users.Values.Any(user => user.IsServed(nowUnixMs));

    /// <summary>The config without the path.</summary>
    /// <exception cref="OperatorException">There is no such path, or it is the inbound's only one.</exception>
    public static JsonObject Remove(AccessSetup setup, PathRemovalRequest request)
    {
        JsonObject root = Parse(setup);
        OfferedLink link = LinksOf(setup).FirstOrDefault(one => HasId(one, request.Id))
            ?? throw OperatorException.NotFound(
                $"No path has the ID '{FleetRules.ToText(request.Id)}', or it is already being removed. See 'nexaloak vpn paths'."
            );
        Inbound inbound = Find(root, setup, link.Inbound)[link.Inbound];
        if (ClientPath.ItemsOf(inbound).Length == 1)
        {
            throw new OperatorException("This is the inbound's only path. Add another first, or remove the inbound from the VPN config.");
        }

        inbound.Json.Part(FleetOptions.Key).Items(ClientPath.Key).RemoveAt(link.Number - 1);
        return root;
    }

    /// <summary>The config of a setup, with its placeholders.</summary>
    public static JsonObject Parse(AccessSetup setup) =>
        OperatorException.Validate(() => OperatorDocument.Parse(setup.Template, "the VPN config")).ToJson();

    private static bool HasId(OfferedLink link, string id) => link.Path.ToId().Equals(id.Trim(), StringComparison.OrdinalIgnoreCase);

    private static JsonObject ToJson(PathRequest request)
    {
        JsonObject path = new JsonObject()
            .With("address", HostOf(request.Address))
            .With("port", request.Port)
            .With("serverName", HostOf(request.ServerName))
            .With("fingerprint", request.Fingerprint?.Trim().ToLowerInvariant() ?? "")
            .With("fragment", request.Fragment?.Replace(" ", "", StringComparison.Ordinal) ?? "");
        return path.Count > 0
            ? path.With("title", request.Title ?? "").With("reserve", request.Reserve ?? true)
            : throw OperatorException.Invalid("The path differs in nothing. Give an SNI, a fingerprint, a fragment, an address or a port.");
    }

    private static bool IsLocal(string host) =>
        host.Length > 0 && Listener.Parse(host) is { IsSocket: false } and ({ IsLocal: true } or { IsAny: true });

    // Anything else stays as typed, for the check of the config.
    private static string HostOf(string? typed) => DomainName.TryParse(typed ?? "", out string name) ? name : typed?.Trim() ?? "";

    // With ordinary TLS, apps check that the certificate has the SNI. A CDN has one for its own address.
    private static bool CanHaveName(ClientServer entry, IReadOnlyList<string> names) =>
        entry is { Security: "reality" } or { Source.ServerName: null } || names.Append(entry.Source.Address).Contains(entry.ServerName);

    // sing-box splits only an ordinary TLS handshake.
    private static OfferedLink Choose(ClientCore core, OfferedLink[] usable) =>
        usable
            .Where(link => core.CanUse(link.Server!))
            .OrderBy(link => core == ClientCore.SingBox && link.Server is { Fragment: not null, Security: "reality" })
            .FirstOrDefault(usable[0]);

    // Repeating a command is no mistake, so a path is not compared with itself.
    private static void RequireNewLink(AccessSetup setup, OfferedLink[] added)
    {
        OfferedLink[] known = OfferedPaths.Of(setup);
        if (added.All(link => known.Any(other => other.Path.ToId() != link.Path.ToId() && UntitledLink(other) == UntitledLink(link))))
        {
            throw OperatorException.Invalid(
                $"The inbound {added[0].Inbound} already has a path with these settings. See 'nexaloak vpn paths'."
            );
        }

        static string UntitledLink(OfferedLink link) => ClientLinks.Of(link.Server! with { Title = "" });
    }

    private static OfferedLink[] Try(AccessSetup setup, string? inbound, JsonObject path)
    {
        JsonObject root = Parse(setup);
        (string, int)[] added = [.. Find(root, setup, inbound).Select(one => (one.Key, Append(one.Value, path)))];
        FleetOptions.Check(root, (place, reason) => OperatorException.Invalid($"{place.Split('.')[^1]}: {reason}"));
        AccessSetup changed = setup with { Template = root.ToJsonString(ReadableJson.Options) };
        return [.. LinksOf(changed).Where(link => added.Contains((link.Inbound, link.Number)))];
    }

    /// <returns>The path's number.</returns>
    private static int Append(Inbound inbound, JsonObject path)
    {
        JsonObject[] items = ClientPath.ItemsOf(inbound);
        int known = Array.FindIndex(items, item => JsonNode.DeepEquals(item, path));
        if (known < 0)
        {
            inbound.Json.Part(FleetOptions.Key)[ClientPath.Key] = new JsonArray([.. items.Append(path).Select(item => item.DeepClone())]);
        }

        return (known < 0 ? items.Length : known) + 1;
    }

    // The inbound with a name, or all. A name may depend on placeholders, so it comes from the inbound's first link.
    private static Dictionary<string, Inbound> Find(JsonObject root, AccessSetup setup, string? name)
    {
        Dictionary<string, Inbound> found = LinksOf(setup)
            .Where(link => link.Number == 1)
            .Select(link => link.Inbound)
            .Zip(root.UserInbounds.Where(inbound => inbound.Seats.Any()))
            .Where(one => name is null || one.First == name)
            .DistinctBy(one => one.First)
            .ToDictionary();
        return found.Count > 0 ? found
            : name is null ? throw new OperatorException(AccessOffer.NoInbound)
            : throw OperatorException.NotFound($"No inbound for users has the name '{FleetRules.ToText(name)}'. See 'nexaloak vpn paths'.");
    }

    private static IEnumerable<OfferedLink> LinksOf(AccessSetup setup) =>
        AccessOffer.Of(setup)?.Paths.Select(links => links[0])
        ?? throw OperatorException.Invalid(
            "A placeholder in the path or the VPN config has no value on this server. Correct or remove it."
        );
}
