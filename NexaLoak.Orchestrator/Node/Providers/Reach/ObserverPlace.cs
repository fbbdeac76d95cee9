using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Providers.Reach;

/// <summary>Reads where an observer looks from.</summary>
internal static class ObserverPlace
{
    /// <summary>Why a country would match neither servers nor users; <c>null</c> for a code, and for none.</summary>
    public static string? CountryError(string country) => country.Length == 0 || (country.Length == 2 && country.All(char.IsAsciiLetter))
        ? null
        : $"'{FleetRules.ToText(country)}' is not a country code. Write two letters, such as IR or RU.";

    /// <summary>A network or a country, as the operator calls it.</summary>
    /// <exception cref="OperatorException">It is too long.</exception>
    public static string Read(SettingsSection section, string key, string fallback)
    {
        string place = section.Text(key, fallback).Trim();
        return place.Length <= FleetLimits.ObserverLength && FleetRules.IsText(place)
            ? place
            : throw section.Error(key, $"at most {FleetLimits.ObserverLength} characters on one line are expected.");
    }
}
