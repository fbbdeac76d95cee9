using System.Globalization;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Users.Input;

namespace NexaLoak.Orchestrator.Features.Alerts;

/// <summary>The bots' commands for users, as requests to the API.</summary>
internal static class UserChatCommands
{
    private const int PageSize = 20;
    private const string SettingsHelp = "[plan=NAME expires=30d quota=50GB reset=monthly devices=2 groups=a,b note=TEXT]";

    private static readonly string[] Settings = ["plan", "expires", "quota", "reset", "devices", "groups", "note"];
    private static readonly string[] Filters = ["search", "state", "group", "online", "expiring", "inactive", "low"];

    /// <summary>The commands, in the order of the help.</summary>
    public static ChatCommand[] All =>
        [
            new(
                "users",
                Scopes.Users,
                "[TEXT state=expired group=a online=yes low=yes expiring=7 inactive=30 sort=-usage page=2]: find users"
            )
            {
                Path = List,
            },
            new("attention", Scopes.Users, "count the users who have lapsed, or soon will"),
            Read("user", "NAME: show a user with all links", name => Named("one", name)),
            Read("usage", "NAME: show a user's traffic by day", name => Named("usage", name)),
            Change("add", $"NAME [30d 50GB] {SettingsHelp}: add a user", Add) with
            {
                IsAtOnce = true,
                Heading = DescribeAdded,
            },
            Change("edit", $"NAME {SettingsHelp}: change a user", Edit),
            Change("renew", "NAME [plan=NAME | 30d 50GB]: start a new period, by default with the account's plan or last term", Renew),
            Change("topup", "NAME 10GB: add traffic to the present period", text => $"{Extend(text, "topup NAME 10GB")}&kind=top_up"),
            Change("extend", "NAME 30d 10GB: add time, or raise the quota; -3d takes time back", text => Extend(text, "extend NAME 30d")),
            new("plans", Scopes.Users, "list the plans")
            {
                Call = async (node, _, _, _, cancellation) =>
                    AccountText.Describe((await node.CallAsync(PlanOperations.List, new(PlanCommands.MaxPlans), cancellation)).Items),
            },
            new("purchases", Scopes.Users, "NAME: show a user's balance and last purchases")
            {
                NeedsName = true,
                Call = async (node, name, _, _, cancellation) =>
                    AccountText.Purchases(await node.CallAsync(UserOperations.Get, new(name), cancellation)),
            },
            new("undo", Scopes.Users, "NAME: take back a user's latest purchase")
            {
                NeedsName = true,
                IsChange = true,
                Call = UndoAsync,
                Subject = (name, fleet) =>
                    UserLookup.Find(fleet.Users, name) is { } user ? $"{user.Number} {user.History.Latest?.UnixMs}" : "-",
            },
            Change("disable", "NAME: disable a user", name => Named("edit", name) + "&off=true"),
            Change("enable", "NAME: enable a user", name => Named("edit", name) + "&off=false"),
            Change("reset", "NAME: reset a user's used traffic", name => Named("reset", name)),
            Change("revoke", "NAME: replace a user's links at once", name => Named("renew", name) + "&days=0"),
            Change("delete", "NAME: remove a user", name => Named("remove", name)),
            Change("bulk", "renew|topup|extend|edit|enable|disable|reset|delete FILTERS|all=yes [by=3d]: change many users", Bulk) with
            {
                HasSelection = true,
            },
        ];

    private static ChatCommand Read(string verb, string help, Func<string, string> path) =>
        new(verb, Scopes.Users, help) { Path = path, NeedsName = true };

    private static ChatCommand Change(string verb, string help, Func<string, string> path) =>
        Read(verb, help, path) with
        {
            IsChange = true,
            NamesUser = true,
        };

    private static string Named(string route, string name) => $"users/{route}?name={Uri.EscapeDataString(name)}";

    private static string Add(string text)
    {
        var arguments = ChatArguments.Parse(text, Settings);
        (string name, string typed) = NameWithTerms.Read(arguments.Subject, mayEndInNumber: arguments.Options.Count > 0);
        TypedExtension terms =
            typed.Length == 0 ? default
            : TypedExtension.Read(typed) is { Time: null or { Ticks: > 0 }, TakenBytes: null } read ? read
            : throw OperatorException.Invalid($"'{FleetRules.ToText(typed)}' is not a duration or a size. Use terms such as 30d 50GB.");
        if (
            (terms.Time is { } time && !arguments.Options.TryAdd("expires", FormattableString.Invariant($"{time.TotalMinutes}min")))
            || (terms.Bytes is { } bytes && !arguments.Options.TryAdd("quota", $"{bytes}B"))
        )
        {
            throw OperatorException.Invalid("The expiry or the quota is given twice. Give each once.");
        }

        return Named("add", name) + Query(arguments);
    }

    // It names missing limits too, so that a mistake is visible.
    private static string DescribeAdded(string text, FleetData fleet) =>
        UserLookup.Find(fleet.Users, NameWithTerms.Read(ChatArguments.Parse(text, Settings).Subject).Name) is { } user
        && Balance.Of(user, fleet.Traffic, user.AddedUnixMs) is var balance
            ? $"{user.Name}: "
                + (
                    balance.DaysLeft is not { } days ? "no expiry, "
                    : balance.ExpiresUnixMs == 0 ? $"{Plural.Of(days, "day")} from the first use, "
                    : $"until {Words.Moment(balance.ExpiresUnixMs)}, "
                )
                + (balance.LeftBytes is { } left ? ByteSize.Describe(left) : "unlimited traffic")
                + (user.Devices == 0 ? "\n" : $", {Plural.Of((int)user.Devices, "device")}\n")
            : "";

    private static string Edit(string text)
    {
        var arguments = ChatArguments.Parse(text, Settings);
        return Named("edit", arguments.Subject) + Query(arguments);
    }

    private static string Renew(string text)
    {
        var arguments = ChatArguments.Parse(text, ["by", "plan"]);
        (string name, string terms) = arguments.Options.ContainsKey("by")
            ? new NameWithTerms(arguments.Subject, "")
            : NameWithTerms.Read(arguments.Subject, mayEndInNumber: arguments.Options.Count > 0);
        return $"{Named("extend", name)}{(terms.Length == 0 ? "" : Parameter("by", terms))}{Query(arguments)}&kind=renewal";
    }

    private static async Task<string> UndoAsync(
        OperatorClient node,
        string name,
        FleetData fleet,
        bool isPreview,
        CancellationToken cancellationToken
    )
    {
        // The fleet refuses the request unless this purchase exists, and is still the latest.
        PurchaseResponse? latest = UserLookup.Get(fleet.Users, name).History.Latest?.ToResponse(isLatest: true);
        UserResponse user = await node.CallAsync(UserOperations.UndoPurchase, new(name, latest?.Id ?? 0), cancellationToken, isPreview);
        return AccountText.Undone(latest!, user, isPreview);
    }

    private static string Extend(string text, string example)
    {
        var arguments = ChatArguments.Parse(text, ["by"]);
        return arguments.Options.Count > 0 ? Named("extend", arguments.Subject) + Query(arguments)
            : NameWithTerms.Read(text) is (var name, [_, ..] terms) ? Named("extend", name) + Parameter("by", terms)
            : throw OperatorException.Invalid($"Say how much to add, with a unit, as in '{example}'.");
    }

    private static string List(string text)
    {
        var arguments = ChatArguments.Parse(text, [.. Filters, "sort", "page"]);
        arguments.Options.TryAdd("page", "1");
        string search = arguments.Subject.Length == 0 ? "" : Parameter("search", arguments.Subject);
        return $"users/?seen=true&pageSize={PageSize}{search}{Query(arguments)}";
    }

    private static string Bulk(string text)
    {
        var arguments = ChatArguments.Parse(text, [.. Filters, "all", "by", "plan", "expires", "quota", "reset"]);
        string action = arguments.Subject.ToLowerInvariant() switch
        {
            "renew" => "extend&kind=renewal",
            "topup" => "extend&kind=top_up",
            var other => Uri.EscapeDataString(other),
        };
        return $"users/bulk?action={action}{Query(arguments)}";
    }

    private static string Query(ChatArguments arguments) =>
        string.Concat(arguments.Options.Select(option => Translate(option.Key, option.Value)));

    private static string Translate(string key, string value) =>
        key switch
        {
            "expires" or "quota" or "reset" => Parameter($"{key}Text", value),
            "expiring" or "inactive" => Parameter($"{key}Days", $"{Number(key, value.TrimEnd('d'), 0)}"),
            "devices" => Parameter(key, $"{Number(key, value, 0)}"),
            "page" => Parameter("offset", $"{(Number(key, value, 1) - 1) * PageSize}"),
            "online" or "all" or "low" => Parameter(
                key == "low" ? "lowOnData" : key,
                value.ToLowerInvariant() switch
                {
                    "yes" => "true",
                    "no" => "false",
                    var other => other,
                }
            ),
            "sort" when value.StartsWith('-') => Parameter(key, value[1..]) + "&descending=true",
            _ => Parameter(key, value),
        };

    private static ushort Number(string key, string value, int min)
    {
        string digits = string.Concat(value.Select(digit => char.IsDigit(digit) ? (char)('0' + char.GetNumericValue(digit)) : digit));
        return ushort.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out ushort number) && number >= min
            ? number
            : throw OperatorException.Invalid($"'{key}' must be a whole number from {min} to {ushort.MaxValue}.");
    }

    private static string Parameter(string key, string value) => $"&{key}={Uri.EscapeDataString(value)}";
}
