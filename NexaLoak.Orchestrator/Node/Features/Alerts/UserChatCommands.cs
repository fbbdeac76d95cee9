using System.Globalization;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Features.Alerts;

/// <summary>The bots' commands for users, as requests to the API.</summary>
internal static class UserChatCommands
{
    private const int PageSize = 20;
    private const string SettingsHelp = "[expires=30d quota=50GB reset=monthly devices=2 groups=a,b note=TEXT]";

    private static readonly string[] Settings = ["expires", "quota", "reset", "devices", "groups", "note"];
    private static readonly string[] Filters = ["search", "state", "group", "online", "expiring", "inactive"];

    /// <summary>The commands, in the order of the help.</summary>
    public static ChatCommand[] All =>
        [
            new("users", Scopes.Users, "[TEXT state=expired group=a online=yes expiring=7 inactive=30 sort=-usage page=2]: find users")
            {
                Path = List,
            },
            Read("user", "NAME: show a user with all links", name => Named("one", name)),
            Read("usage", "NAME: show a user's traffic by day", name => Named("usage", name)),
            Change("add", $"NAME {SettingsHelp}: add a user", text => WithSettings("add", text)) with
            {
                IsAtOnce = true,
            },
            Change("edit", $"NAME {SettingsHelp}: change a user", text => WithSettings("edit", text)),
            Change("extend", "NAME 30d, or NAME by=30d 10GB: add time or traffic", Extend),
            Change("disable", "NAME: disable a user", name => Named("edit", name) + "&off=true"),
            Change("enable", "NAME: enable a user", name => Named("edit", name) + "&off=false"),
            Change("reset", "NAME: reset a user's used traffic", name => Named("reset", name)),
            Change("revoke", "NAME: replace a user's links at once", name => Named("renew", name) + "&days=0"),
            Change("delete", "NAME: remove a user", name => Named("remove", name)),
            Change("bulk", "extend|edit|enable|disable|reset|delete FILTERS|all=yes [by=3d]: change many users", Bulk) with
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
        };

    private static string Named(string route, string name) => $"users/{route}?name={Uri.EscapeDataString(name)}";

    private static string WithSettings(string route, string text)
    {
        var arguments = ChatArguments.Parse(text, Settings);
        return Named(route, arguments.Subject) + Query(arguments);
    }

    private static string Extend(string text)
    {
        var arguments = ChatArguments.Parse(text, ["by"]);
        return arguments.Options.Count > 0 ? Named("extend", arguments.Subject) + Query(arguments)
            : text.Split(' ', 2) is [var name, var amount] ? Named("extend", name) + Parameter("by", amount)
            : throw OperatorException.Invalid("Say how much to add, as in 'extend NAME 30d' or 'extend NAME by=10GB'.");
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
        return $"users/bulk?action={Uri.EscapeDataString(arguments.Subject.ToLowerInvariant())}{Query(arguments)}";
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
            "online" or "all" => Parameter(
                key,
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
