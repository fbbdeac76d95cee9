namespace NexaLoak.Orchestrator.Doctor;

/// <summary>What systemd reports about one unit.</summary>
/// <param name="Name">Its name, with the suffix.</param>
/// <param name="LoadState">Such as <c>loaded</c> or <c>masked</c>.</param>
/// <param name="ActiveState">Such as <c>active</c> or <c>failed</c>.</param>
/// <param name="SubState">Such as <c>auto-restart</c>.</param>
/// <param name="FileState">Such as <c>enabled</c>, or <c>static</c> for a unit that another one starts.</param>
/// <param name="Type">A service's type, such as <c>oneshot</c>; empty for other units.</param>
internal sealed record SystemdUnit(string Name, string LoadState, string ActiveState, string SubState, string FileState, string Type)
{
    /// <summary>The option of <c>systemctl show</c> that selects what <see cref="Parse"/> reads.</summary>
    public const string Properties = "--property=Id,LoadState,ActiveState,SubState,UnitFileState,Type";

    /// <summary>Reads the output of <c>systemctl show</c>, in which a unit may appear twice.</summary>
    public static IReadOnlyList<SystemdUnit> Parse(string shown) =>
        [.. shown.Split("\n\n", StringSplitOptions.RemoveEmptyEntries).Select(ParseBlock).DistinctBy(unit => unit.Name)];

    private static SystemdUnit ParseBlock(string block)
    {
        string[] lines = block.Split('\n');
        return new(Value("Id"), Value("LoadState"), Value("ActiveState"), Value("SubState"), Value("UnitFileState"), Value("Type"));

        string Value(string name) =>
            Array.Find(lines, line => line.StartsWith($"{name}=", StringComparison.Ordinal))?[(name.Length + 1)..] ?? "";
    }
}
