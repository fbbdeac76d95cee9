using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>
/// Finds unknown keys in the section, and values that are invalid or would be misread. The standard binder ignores unknown keys, and
/// reports invalid values without a remedy.
/// </summary>
[RequiresUnreferencedCode("Looks at the properties of the options.")]
[RequiresDynamicCode("Looks at the properties of the options.")]
internal sealed class RaftSectionCheck(IConfigurationSection section) : IConfigureOptions<RaftHostOptions>
{
    // A name with more typing errors than this is another name.
    private const int MostErrors = 3;

    private static readonly Type[] _sections =
    [
        typeof(RaftTlsOptions), typeof(Raft.Core.Consensus.RaftOptions), typeof(Raft.Core.Node.Snapshots.SnapshotPolicy),
        typeof(GrpcTransportOptions), typeof(Raft.Core.Groups.RaftGroupOptions),
    ];

    /// <summary>All keys, with the types of their values. Keys of a subsection are prefixed with its name.</summary>
    public static IReadOnlyDictionary<string, Type> Keys { get; } = KeysOf(typeof(RaftHostOptions), "").ToDictionary(StringComparer.OrdinalIgnoreCase);

    public void Configure(RaftHostOptions options)
    {
        string[] problems = [.. Leaves(section).Select(Problem).OfType<string>()];
        if (problems.Length > 0)
        {
            throw new OptionsValidationException(Options.DefaultName, typeof(RaftHostOptions), problems);
        }
    }

    private string? Problem(IConfigurationSection leaf)
    {
        string key = leaf.Path[(section.Path.Length + 1)..];
        if (key.StartsWith($"{nameof(RaftHostOptions.Peers)}:", StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        return Keys.TryGetValue(key, out Type? type) ? ProblemOf(leaf, type)
            : $"{leaf.Path} is not a Raft setting. {(Nearest(key) is { } near ? $"Did you mean {section.Path}:{near}?" : $"{section.Path} has {string.Join(", ", TopLevel())}.")}";
    }

    private static string? ProblemOf(IConfigurationSection leaf, Type type)
    {
        string value = leaf.Value!;
        if (type == typeof(TimeSpan))
        {
            // A number alone would be days.
            return value.Contains(':', StringComparison.Ordinal) && CanRead(type, value) ? null
                : $"{leaf.Path} '{value}' is not a duration: write hours, minutes and seconds, such as 00:00:00.1 for 100 milliseconds.";
        }

        if (type == typeof(DateTimeOffset))
        {
            return CanRead(type, value) ? null : $"{leaf.Path} '{value}' is not a time: write it as in 2030-01-31T12:00Z.";
        }

        if (type.IsEnum)
        {
            return Enum.GetNames(type).Contains(value, StringComparer.OrdinalIgnoreCase) ? null
                : $"{leaf.Path} '{value}' can't be read: write one of {string.Join(", ", Enum.GetNames(type))}.";
        }

        return CanRead(type, value) ? null
            : $"{leaf.Path} '{value}' can't be read: {(type == typeof(bool) ? "write true or false." : $"write a whole number of {type.GetField("MinValue")!.GetValue(null)} to {type.GetField("MaxValue")!.GetValue(null)}.")}";
    }

    private static bool CanRead(Type type, string value) => TypeDescriptor.GetConverter(type).IsValid(value);

    private static IEnumerable<string> TopLevel() => Keys.Keys.Select(static key => key.Split(':')[0]).Append(nameof(RaftHostOptions.Peers)).Distinct();

    private static string? Nearest(string key)
    {
        // Most often the name is right, and the section it belongs to is missing.
        string name = key.Split(':')[^1];
        return Keys.Keys.FirstOrDefault(known => string.Equals(known.Split(':')[^1], name, StringComparison.OrdinalIgnoreCase))
            ?? Keys.Keys.Append(nameof(RaftHostOptions.Peers)).Select(known => (Known: known, Errors: Math.Min(Distance(known, key), Distance(known.Split(':')[^1], name))))
                .Where(static candidate => candidate.Errors <= MostErrors)
                .OrderBy(static candidate => candidate.Errors)
                .Select(static candidate => candidate.Known)
                .FirstOrDefault();
    }

    /// <summary>The case-insensitive edit distance: the number of insertions, deletions and substitutions.</summary>
    private static int Distance(string one, string other)
    {
        int[] row = [.. Enumerable.Range(0, other.Length + 1)];
        for (int i = 1; i <= one.Length; i++)
        {
            int corner = row[0];
            row[0] = i;
            for (int j = 1; j <= other.Length; j++)
            {
                int same = char.ToUpperInvariant(one[i - 1]) == char.ToUpperInvariant(other[j - 1]) ? corner : corner + 1;
                corner = row[j];
                row[j] = Math.Min(same, Math.Min(row[j], row[j - 1]) + 1);
            }
        }

        return row[^1];
    }

    private static IEnumerable<IConfigurationSection> Leaves(IConfigurationSection parent)
        => parent.GetChildren().SelectMany(child => child.Value is null ? Leaves(child) : [child, .. Leaves(child)]);

    private static IEnumerable<KeyValuePair<string, Type>> KeysOf(Type type, string prefix)
        => type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(static property => property.Name != nameof(RaftHostOptions.Peers) && (property.CanWrite || _sections.Contains(property.PropertyType)))
            .SelectMany(property => _sections.Contains(property.PropertyType)
                ? KeysOf(property.PropertyType, $"{prefix}{property.Name}:")
                : [KeyValuePair.Create(prefix + property.Name, Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType)]);
}
