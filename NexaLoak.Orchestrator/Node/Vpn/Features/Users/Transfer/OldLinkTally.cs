using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Users.Transfer;

/// <summary>Counts the active users of a panel whose links will not work with a VPN config.</summary>
internal sealed class OldLinkTally(AccessSetup setup, long nowUnixMs)
{
    private const int MaxReasons = 5;

    private readonly OldLinkCheck _check = new(setup);
    private readonly HashSet<string> _reasons = [];
    private int _users;
    private int _loseAll;
    private int _loseSome;
    private int _unknown;
    private bool _assumesHost;

    /// <summary>How many users lose links, and why; <c>null</c> if none does.</summary>
    public string? Losses =>
        _loseAll + _loseSome == 0
            ? null
            : $"The old links of {_loseAll + _loseSome} of {Plural.Of(_users, "active user")} will not work with the fleet's VPN config"
                + $"{(_loseSome > 0 ? $"; {_loseSome} of them keep another link" : "")}. {string.Join(' ', _reasons.Take(MaxReasons))}";

    /// <summary>The warnings of an import.</summary>
    public IEnumerable<string> Warnings()
    {
        if (Losses is { } losses)
        {
            yield return $"{losses} Add the panel's inbounds with 'nexaloak vpn set', or send these users their new links.";
        }

        if (_assumesHost)
        {
            yield return "The host name in the old links is not checked, and must lead to the fleet: see 'nexaloak dns add'. "
                + "Old subscription URLs also need an inbound on the panel's port.";
        }

        if (_unknown > 0)
        {
            yield return $"The old links of {Plural.Of(_unknown, "active user")} were not checked, because the file lacks them. "
                + "They will not work unless the VPN config has the panel's ports, transports and keys.";
        }
    }

    /// <summary>Counts a user.</summary>
    /// <param name="links">As in <see cref="PanelUser.Links"/>.</param>
    /// <param name="user">The user in the fleet.</param>
    public void Add(IReadOnlyList<string> links, FleetUser user)
    {
        if (links.Count == 0 || !user.IsServed(nowUnixMs) || user.LastId.Length > 0)
        {
            return;
        }

        string?[] results = [.. links.Where(link => link.Length > 0).Select(link => _check.WhyRejected(link, user))];
        bool losesAny = results.Any(reason => reason is not null);
        _reasons.UnionWith(results.OfType<string>());
        _assumesHost |= links.Any(link => link.Contains(OldLinkCheck.AnyHost, StringComparison.Ordinal));
        _users++;
        _loseAll += losesAny && !results.Contains(null) ? 1 : 0;
        _loseSome += losesAny && results.Contains(null) ? 1 : 0;
        _unknown += !losesAny && results.Length < links.Count ? 1 : 0;
    }
}
