using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>The names that users see in place of servers and inbounds. Apps remember a choice by its name. Pure functions.</summary>
internal static class Locations
{
    private const string Anywhere = "Any server";
    private const string Unnamed = "Server ";

    // sing-box and Clash probe every location at their start, and users cannot tell numbered ones apart anyway.
    private const int MaxNumbered = 5;

    /// <summary>A server's flag and title. Servers for which they are equal form one location.</summary>
    public static string Of(FleetNode node, bool isEntry)
    {
        (string country, string flag) = (CountryCodes.NameOf(node.Profile.Country), CountryCodes.FlagOf(node.Profile.Country));
        string title = node.Title.Length > 0 ? node.Title : (isEntry ? "via " : "") + (country.Length > 0 ? country : Numbered(node.Name));
        return title.Contains(flag, StringComparison.Ordinal) ? title : $"{flag} {title}";
    }

    /// <summary>The location of a server without a title or country. Its number stays when other servers join or leave.</summary>
    public static string Numbered(string server) =>
        server is ['n', _, ..] && server[1..].All(char.IsAsciiDigit)
            ? $"{Unnamed}{server[1..]}"
            : $"{Unnamed}{1_000 + (BinaryPrimitives.ReadUInt32LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(server))) % 9_000)}";

    /// <summary>The locations that a profile lists, given a user's entries with the best first.</summary>
    public static IEnumerable<string> In(IEnumerable<ClientServer> entries)
    {
        ILookup<bool, string> byIsNumbered = entries
            .Select(entry => entry.Location)
            .Except([""])
            .ToLookup(name => name.StartsWith(Unnamed, StringComparison.Ordinal) && name[Unnamed.Length..].All(char.IsAsciiDigit));
        return
        [
            .. byIsNumbered[false].Order(StringComparer.Ordinal),
            .. byIsNumbered[true].Take(MaxNumbered).Order(StringComparer.Ordinal),
        ];
    }

    /// <summary>The title of an entry. Each format numbers the repeated ones.</summary>
    public static string TitleOf(ClientServer entry, string user)
    {
        string transport = entry.Network switch
        {
            "tcp" => "",
            "hysteria" => " Hysteria2",
            _ => $" {entry.Network.ToUpperInvariant()}",
        };
        string location = entry.Location.Length > 0 ? entry.Location : Anywhere;
        return entry.Source.TitleAt(location, user)
            ?? location + (entry.IsIpv6 ? " IPv6" : "") + transport + (entry.IsReserve ? " reserve" : "");
    }
}
