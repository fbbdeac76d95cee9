using System.Globalization;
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
    private const string SettingsHelp = "[expires=30d quota=50GB reset=monthly devices=2 groups=a,b note=TEXT]";

    private static readonly string[] Settings = ["expires", "quota", "reset", "devices", "groups", "note"];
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
            Change("renew", "NAME 30d [50GB]: add time, and start a new quota period", text =>
                $"{Extend(text, "renew NAME 30d")}&kind=renewal"
            ),
            Change("topup", "NAME 10GB: add traffic to the present period", text => $"{Extend(text, "topup NAME 10GB")}&kind=top_up"),
            Change("extend", "NAME 30d 10GB: add time, or raise the quota; -3d takes time back", text => Extend(text, "extend NAME 30d")),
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
            ? $"{user.Name}: {(user.ExpiresUnixMs == 0 ? "no expiry" : $"until {Words.Moment(user.ExpiresUnixMs)}")}, "
                + (user.QuotaBytes == 0 ? "unlimited traffic" : ByteSize.Describe(user.QuotaBytes))
                + (user.Devices == 0 ? "\n" : $", {Plural.Of((int)user.Devices, "device")}\n")
            : "";

    private static string Edit(string text)
    {
        var arguments = ChatArguments.Parse(text, Settings);
        return Named("edit", arguments.Subject) + Query(arguments);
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
        var arguments = ChatArguments.Parse(text, [.. Filters, "all", "by", "expires", "quota", "reset"]);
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
