using System.Reflection;
using Raft.Core.StateMachine;
using Raft.Core.StateMachine.Shapes;
using static Raft.Core.Consensus.ElectionTimer;

namespace Raft.Core.Node.Checksums;

/// <summary>Hashes that tell a restart of the same program from an update.</summary>
internal static class ProgramIdentity
{
    /// <summary>Covers the class, its version, and the builds of the entry assembly and of those that declare its types.</summary>
    public static ulong OfCode(object machine, int version)
    {
        ulong hash = Add((ulong)version, $"{machine.GetType()} {Assembly.GetEntryAssembly()?.ManifestModule.ModuleVersionId}");
        return TypesOf(machine.GetType())
            .Where(IsOfApplication)
            .Aggregate(hash, static (sum, type) => Add(sum, $"{type.Module.ModuleVersionId}"));
    }

    /// <summary>Adds the numbers and flags that a new state machine holds, such as a fee. They may differ between nodes.</summary>
    public static ulong WithSettings(ulong code, object machine) =>
        JsonContract
            .FieldsOf(machine.GetType())
            .Select(static member => member.Field)
            .Where(static field => IsOfApplication(field.DeclaringType!) && IsSetting(field.FieldType))
            .Aggregate(code, (sum, field) => sum + Add(0, $"{field.Name}={field.GetValue(machine)}"));

    private static bool IsSetting(Type type) => type.IsPrimitive || type.IsEnum || type == typeof(decimal) || type == typeof(TimeSpan);

    private static bool IsOfApplication(Type type) => !SupportedTypes.IsFromDotNet(type) && type.Assembly != typeof(RaftNode).Assembly;

    private static IEnumerable<Type> TypesOf(Type? type) => type is null ? [] : [.. WithArguments(type), .. TypesOf(type.BaseType)];

    private static IEnumerable<Type> WithArguments(Type type) => [type, .. type.GenericTypeArguments.SelectMany(WithArguments)];

    private static ulong Add(ulong hash, FormattableString text) =>
        FormattableString.Invariant(text).Aggregate(hash, static (sum, next) => Mix(sum + next));
}
