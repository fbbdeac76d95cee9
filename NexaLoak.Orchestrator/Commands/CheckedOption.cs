using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet.Dns;

namespace NexaLoak.Orchestrator.Commands;

/// <summary>Options that several commands have, with the checks of what is typed.</summary>
internal static class CheckedOption
{
    /// <summary>A domain name. <see cref="ReadDomain"/> gives its value.</summary>
    public static Option<string> Domain(string name, string description)
    {
        var option = new Option<string>(name) { Description = description, HelpName = "NAME" };
        option.Validators.Add(static result =>
            Require(result, typed => DomainName.TryParse(typed, out _), "is not a fully qualified domain name, such as vpn.example.com"));
        return option;
    }

    /// <summary>Name of a server.</summary>
    public static Option<string?> Server(string name, string description)
    {
        var option = new Option<string?>(name) { Description = description, HelpName = "NAME" };
        option.Validators.Add(static result => Require(result, Identifier.IsValid, $"is not a valid server name. {Identifier.Rule}"));
        return option;
    }

    /// <summary>A TCP or UDP port.</summary>
    public static Option<int> Port(string name, string description, int port, int least = 1)
    {
        var option = new Option<int>(name) { Description = description, HelpName = "PORT", DefaultValueFactory = _ => port };
        option.Validators.Add(result => Require(
            result, typed => ushort.TryParse(typed, out ushort value) && value >= least, $"is not a port. Use a number from {least} to {ushort.MaxValue}."));
        return option;
    }

    /// <summary>TCP or UDP ports: the option may be given several times.</summary>
    public static Option<int[]> Ports(string name, string description)
    {
        var option = new Option<int[]>(name) { Description = $"{description} Can be repeated.", HelpName = "PORT" };
        option.Validators.Add(static result => Require(result, typed => ushort.TryParse(typed, out ushort value) && value > 0, $"is not a port. Use a number from 1 to {ushort.MaxValue}."));
        return option;
    }

    /// <summary>How long a server stays after it has left the domain, in seconds.</summary>
    public static Option<int?> Wait(string description)
    {
        const int Longest = 86_400;
        var option = new Option<int?>("--delay", "--wait") { Description = description, HelpName = "SECONDS" };
        option.Validators.Add(static result => Require(
            result, typed => int.TryParse(typed, NumberStyles.None, CultureInfo.InvariantCulture, out int seconds) && seconds <= Longest, $"is not a number from 0 to {Longest}."));
        return option;
    }

    /// <summary>The value of a domain option in the form that the fleet keeps; empty when it is missing, or refused already.</summary>
    public static string ReadDomain(SymbolResult result, Option<string> option) =>
        DomainName.TryParse(result.GetValue(option) ?? "", out string domain) ? domain : "";

    /// <summary>Refuses a typed value that does not hold what it must.</summary>
    public static void Require(OptionResult result, Predicate<string> holds, string otherwise)
    {
        if (result.Tokens.FirstOrDefault(token => !holds(token.Value)) is { } wrong)
        {
            result.AddError($"'{wrong.Value}' for {result.Option.Name} {otherwise}");
        }
    }
}
