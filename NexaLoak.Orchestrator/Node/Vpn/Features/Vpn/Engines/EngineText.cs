using System.Globalization;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>Describes the engine's versions, for v1 and for error messages.</summary>
internal static class EngineText
{
    /// <summary>The remedy for a missing file of a version.</summary>
    public static string HowToInstall(string name) =>
        $"Run 'nexaloak vpn engine install {EngineBuild.ReleaseOf(name).Split(' ')[^1]}"
        + $"{(EngineKinds.In(name) is EngineKind.V2Ray ? " --engine v2ray" : "")}', or install such a file.";

    /// <summary>What has become of a request for a version.</summary>
    public static string DescribeRequest(EngineResponse engine) =>
        string.Join(
            '\n',
            Problems(engine)
                .Prepend(
                    engine.Requested is { } requested ? $"Rolling out {requested}: see 'nexaloak vpn rollout'."
                    : engine.Files.Any(file => file.Name == engine.Name) ? $"The fleet's engine is now {engine.Name}."
                    : $"All servers that have {engine.Name} now use it."
                )
        );

    /// <summary>The result of a dry run that has downloaded nothing.</summary>
    public static string DescribeDryRun(EngineResponse engine) =>
        string.Join('\n', Warnings(engine).Prepend("The request is valid. Nothing was downloaded or changed."));

    /// <summary>A line for the version in use, and one for each other version.</summary>
    public static string Describe(EngineResponse engine)
    {
        if (engine.Name is null)
        {
            return "No server has reported an engine yet (vpn.run: child).";
        }

        List<string> lines = [$"The fleet's engine is {engine.Name}."];
        if (engine.Canary is { } canary)
        {
            string end = canary.EndsAt.ToString("HH:mm 'UTC'", CultureInfo.InvariantCulture);
            lines.Add($"{canary.Server} is testing {canary.Name} until {end}. Then the other servers switch to it.");
        }

        lines.AddRange(
            engine
                .Installations.Where(one => one.Name != engine.Name)
                .GroupBy(one => one.Name)
                .Select(version =>
                    $"Installed on {Words.List([.. version.Select(one => one.Server)])}: {version.Key}"
                    + (version.First().Retired ? ", which the fleet no longer selects automatically." : ".")
                )
        );
        lines.AddRange(
            engine
                .Files.GroupBy(file => file.Name)
                .Select(version => $"The fleet distributes {version.Key} for {Words.List([.. version.Select(file => file.Architecture)])}.")
        );
        lines.AddRange(engine.Requested is null ? [] : [$"Rolling out {engine.Requested}: see 'nexaloak vpn rollout'."]);
        lines.AddRange(Problems(engine));
        return string.Join('\n', engine.Failure is null ? lines : lines.Append(Words.Sentence(engine.Failure)));
    }

    private static IEnumerable<string> Problems(EngineResponse engine) =>
        engine
            .Missing.Select(one => $"{one.Server} lacks {one.Name}. {Words.Sentence(one.Error)}")
            .Concat(engine.AwaitedArchitectures.Select(architecture => $"The rollout waits for a file for {architecture}."))
            .Concat(Warnings(engine));

    private static IEnumerable<string> Warnings(EngineResponse engine) =>
        TestedXray.WarningFor(engine.Requested ?? engine.Name ?? "", engine.Files.Select(file => file.Name)) is { } warning
            ? [warning]
            : [];
}
