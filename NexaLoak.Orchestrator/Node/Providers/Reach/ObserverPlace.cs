using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Providers.Reach;

/// <summary>Reads where an observer looks from.</summary>
internal static class ObserverPlace
{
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
