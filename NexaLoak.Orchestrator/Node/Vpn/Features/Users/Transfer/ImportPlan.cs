using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Users.Transfer;

/// <summary>Decides what happens to each user of one batch, and collects the command for it.</summary>
internal sealed class ImportPlan(FleetData fleet, UserImportRequest options, long nowUnixMs)
{
    private readonly Dictionary<string, string> _owners = [];
    private readonly HashSet<string> _names = [];
    private readonly HashSet<string> _panelTokens = [];
    private readonly bool _isEnabled = UserAdministration.IsEnabled(fleet);
    private readonly List<ImportedUser> _entries = [];
    private readonly Dictionary<string, PanelLinkRecord> _links = [];
    private int _added;

    /// <summary>The command; <c>null</c> if nothing changes. Until an upgrade is finished, it is one that older servers know.</summary>
    public Command? ToCommand() =>
        _entries.Count == 0 ? null
        : LinkSettings.IsEnabled(fleet)
            ? new Command
            {
                ImportUsersWithLinkSettings = new ImportUsers
                {
                    Users = { _entries },
                    Links = { _links.Values.Where(link => link.Text.Length > 0) },
                },
            }
        : _isEnabled ? new Command { ImportUsers = new ImportUsers { Users = { _entries } } }
        : new Command
        {
            SaveUsers = new SaveUsers { AreNew = true, Users = { _entries.Select(entry => entry.User) } },
        };

    /// <summary>Plans one user.</summary>
    public ImportedUserResponse Plan(PanelUser user)
    {
        if ((user.Error ?? (_names.Contains(user.Record.Name) ? "the file has this name twice" : null)) is { } error)
        {
            return Skip(user, error);
        }

        user.Row = user.Row?.TakePlan(user, fleet);
        UserRecord file = user.Record.Clone();
        file.Token = user.IsExported || file.Token.Length > 0 ? file.Token : Guid.NewGuid().ToString();
        if (!LinkSettings.IsEnabled(fleet))
        {
            user.Lose(file.LinkSettings.Length > 0, "the flow or cipher: run 'nexaloak upgrade finish', then import with --update");
            (file.LinkSettings, file.LastLinkSettings) = ("", "");
        }

        if (!ProtocolCredentials.AreAllEnabled(fleet))
        {
            ProtocolCredentials all = ProtocolCredentials.Of(file);
            user.Lose(
                all != all.OfReleasedProtocols,
                "the password for Hysteria2 or Shadowsocks 2022: run 'nexaloak upgrade finish', then import with --update"
            );
            ProtocolCredentials.LastOf(file).OfReleasedProtocols.WriteAsLastTo(all.OfReleasedProtocols.WriteTo(file));
        }

        if (!_isEnabled && file.PanelToken.StartsWith(FleetUser.Signed))
        {
            file.PanelToken = new SignedSubscription(SignedSubscription.Parse(file.PanelToken).SinceSeconds, "", "", "").ToString();
        }

        string? free = null;
        foreach (string name in PanelTokens.LocalNames(file.Name).Where(name => UserCommands.IsName(name) && !_names.Contains(name)))
        {
            file.Name = name;
            ImportBaseline? baseline = FindBaseline(user, file);

            // The user may have been renamed since the last import, and another may have the name now.
            FleetUser? named = fleet.Users.Users.GetValueOrDefault(name);
            FleetUser? local =
                named is not null && IsSamePerson(user, named)
                    ? named
                    : fleet.Users.ByNumber.GetValueOrDefault(baseline?.User ?? 0) ?? named;
            if (local is not null && (baseline?.User == local.Number || IsSamePerson(user, local)))
            {
                return Merge(user, file, local, baseline?.User == local.Number ? baseline.Value : new ImportBaseline(local.Number, []));
            }

            if (baseline is not null && !options.Overwrite)
            {
                return new(name, "removed", [], [], ["removed from the fleet after an earlier import; --overwrite restores the user"]);
            }

            free ??= local is null && (options.Rename || name == user.Record.Name) ? name : null;
        }

        file.Name = free ?? "";
        return free is null ? Skip(user, "the name belongs to another user: use --rename") : Add(user, file);
    }

    private static ImportedUserResponse Skip(PanelUser user, string reason) =>
        new(FleetRules.ToText(user.Record.Name, 2 * UserCommands.NameLength), "skipped", [], [reason], []);

    // In a table, the name alone identifies a user.
    private static ulong KeyOf(PanelUser user, UserRecord file) =>
        ImportSetting.Hash(
            user.Row is not null
                ? $"table\n{file.Name}"
                : $"{user.IsExported}\n{file.Name}\n{file.AddedUnixMs / TimeSpan.MillisecondsPerSecond}"
        );

    private static string[] SecretsOf(UserRecord user) =>
        Array.FindAll(
            [
                user.Id,
                .. ProtocolCredentials.Of(user).Values,
                user.Token,
                user.LastId,
                user.LastToken,
                .. ProtocolCredentials.LastOf(user).Values,
            ],
            secret => secret.Length > 0
        );

    private static bool IsSamePerson(PanelUser user, FleetUser local) =>
        (user.IsExported && user.Record.AddedUnixMs == local.AddedUnixMs)
        || SecretsOf(user.Record).Intersect(SecretsOf(local.ToRecord())).Any();

    // The same name and creation time identify a user. Without that time, a namesake in another panel must be told apart by the links.
    private ImportBaseline? FindBaseline(PanelUser user, UserRecord file)
    {
        if (!fleet.ImportBaselines.TryGetValue(KeyOf(user, file), out ImportBaseline baseline))
        {
            return null;
        }

        bool Matches(int setting) => ImportSetting.HashAll(file)[setting] == baseline.Settings.ElementAtOrDefault(setting);
        return
            file.AddedUnixMs > 0
            || ImportSetting.HasCredentialsOf(file, baseline.Settings)
            || (file.PanelToken is [not FleetUser.Signed, ..] && Matches(ImportSetting.Subscription))
            ? baseline
            : null;
    }

    private ImportedUserResponse Add(PanelUser user, UserRecord file)
    {
        bool isFull = fleet.Users.Users.Count + _added >= UserCommands.MaxUsers(fleet);
        if ((isFull ? $"the fleet has reached its limit of {UserCommands.MaxUsers(fleet)} users" : Claim(file)) is { } conflict)
        {
            return Skip(user, conflict);
        }

        user.Lose(
            !_isEnabled
                && (
                    ProtocolCredentials.Of(user.Record) != ProtocolCredentials.None
                    || FleetUser.From(user.Record) is not { ResetDayOfMonth: 0, PanelKey: not [FleetUser.Signed, ..] }
                ),
            "further credentials, the reset day or the subscription URL: run 'nexaloak upgrade finish', then import with --overwrite"
        );
        List<string> notes = [.. user.Notes];
        if (
            file.PanelToken is [not FleetUser.Signed, ..]
            && (!_panelTokens.Add(file.PanelToken) || fleet.Users.OwnersOf(file.PanelToken).Any())
        )
        {
            notes.Add(
                "shares the old subscription URL with another user; it serves the first of them who is active, with that user's quota"
            );
        }

        if (file.Name != user.Record.Name)
        {
            notes.Add("renamed, because the name belongs to another user");
        }

        uint[] settings = ImportSetting.HashAll(file);
        _added++;
        _entries.Add(
            new ImportedUser
            {
                User = file,
                SeenUnixMs = Math.Min(user.SeenUnixMs, nowUnixMs),
                Days = user.Days,
                Baseline = new()
                {
                    Key = KeyOf(user, file),
                    Settings = { settings },
                    Links = { LinksOf(user) },
                },
            }
        );
        bool needsKey =
            user.Record.PanelToken.StartsWith(FleetUser.Signed) && SignedSubscription.Parse(user.Record.PanelToken).KeyId.Length == 0;
        IEnumerable<string> kept = ImportSetting
            .All.Select(
                (setting, i) => i == ImportSetting.Subscription && needsKey ? $"{setting.Name} (needs the signing key)" : setting.Name
            )
            .Where((_, i) => i != ImportSetting.Credentials && settings[i] != 0);
        return new(file.Name, "added", [.. user.Credentials.Protocols, .. kept], user.Lost, notes);
    }

    private ImportedUserResponse Merge(PanelUser user, UserRecord file, FleetUser local, ImportBaseline baseline)
    {
        user.Row?.Align(file, local, nowUnixMs);
        ImportSetting[] corrections = [.. user.Row?.CorrectionsFor(local, file) ?? []];
        foreach (ImportSetting setting in user.Omitted.Union(user.Row?.FromPlan ?? []).Except(corrections))
        {
            setting.Copy(local.ToRecord(), file);
        }

        bool keepsLimits = user.Row is { FromPlan.Count: > 0 } && corrections.Length == 0;
        string[] notes = keepsLimits && file.Plan != local.Plan ? [$"the limits stay until a renewal applies the plan {file.Plan}"] : [];
        file.TermMs = keepsLimits ? local.TermMs : file.TermMs;

        // Other panels know no plans.
        if (file is { Plan: "", TermMs: 0 })
        {
            (file.Plan, file.TermMs) = (local.Plan, local.TermMs);
        }

        // An export of this fleet includes the traffic that is counted here already.
        if (
            (user.IsExported || user.Row is not null)
            && file.CountedFromUnixMs <= Quota.PeriodAt(local, nowUnixMs)
            && file.UsedBytes <= Balance.Of(local, fleet.Traffic, nowUnixMs).UsedBytes
        )
        {
            file.UsedBytes = local.UsedBytes;
        }

        if (file.Name != local.Name)
        {
            file.PanelToken = SignedSubscription.WithName(file.PanelToken, SignedSubscription.NameOf(FleetUser.From(file)));
        }

        ImportMerge merge = ImportMerge.Of(file, local.ToRecord(), baseline.Settings, options);

        // A file that describes no link leaves those that an earlier one has.
        uint[] links = user.Links.Any(link => link.Length > 0) ? LinksOf(user) : [.. baseline.Links];
        bool isNewBaseline = !merge.Baseline.SequenceEqual(baseline.Settings) || !links.SequenceEqual(baseline.Links);
        if (_isEnabled && (merge.Applied.Count > 0 || (!user.IsExported && isNewBaseline)))
        {
            if ((UserCommands.IsValid(merge.Record) ? Claim(merge.Record) : "the UUID is also a subscription token") is { } conflict)
            {
                return Skip(user, conflict);
            }

            _entries.Add(
                new ImportedUser
                {
                    User = merge.Record,
                    Version = UserImports.VersionOf(local),
                    Baseline = new()
                    {
                        Key = KeyOf(user, file),
                        Settings = { merge.Baseline },
                        Links = { links },
                    },
                }
            );
        }

        _names.Add(local.Name);
        return new(local.Name, merge.Applied.Count > 0 ? "updated" : "unchanged", merge.Applied, [.. user.Lost, .. merge.Pending], notes);
    }

    private uint[] LinksOf(PanelUser user) =>
        [
            .. user
                .Links.Take(RevisionInputs.IsEnabled(fleet) ? UserImports.MaxLinksPerUser : 0)
                .Select(text =>
                    (_links.GetValueOrDefault(text) ?? (_links[text] = new() { Id = (uint)ImportSetting.Hash(text), Text = text })).Id
                ),
        ];

    // Returns the reason if another user has one of the credentials or tokens.
    private string? Claim(UserRecord user)
    {
        string[] secrets = SecretsOf(user);
        IEnumerable<string?> owners = secrets
            .SelectMany(secret => fleet.Users.OwnersOf(secret).Select(other => other.Name).Append(_owners.GetValueOrDefault(secret)))
            .Concat(
                fleet.Users.OwnersOf(user.PanelToken).Where(other => other.SubscriptionToken == user.PanelToken).Select(other => other.Name)
            );
        if (owners.FirstOrDefault(name => name is not null && name != user.Name) is { } owner)
        {
            return $"a credential or token belongs to {owner}";
        }

        Array.ForEach(secrets, secret => _owners[secret] = user.Name);
        _names.Add(user.Name);
        return null;
    }
}
