using System.Buffers.Binary;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>Keeps features from deciding for themselves whether a server works. It inspects the compiled code.</summary>
[Parallelizable]
public sealed class RawServerFieldsTests
{
    private static readonly string[] Getters =
    [
        $"get_{nameof(FleetNode.Health)}",
        $"get_{nameof(FleetNode.Control)}",
        $"get_{nameof(FleetNode.DrainedUnixMs)}",
        $"get_{nameof(FleetNode.RemovalDueUnixMs)}",
        $"get_{nameof(FleetNode.IsEntry)}",
        $"get_{nameof(FleetNode.IsBehindNat)}",
    ];

    private static readonly string[] HealthDetection =
    [
        "CheckDetection",
        "CheckJudge",
        "CrashDetector",
        "Diagnosis",
        "Overload",
        "ServiceElectorate",
        "ServiceJudge",
        "Suspicion",
        "UpdateLag",
        "Watchers",
    ];

    private static readonly string[] CommandHandlers =
    [
        "AddressCommands",
        "DeletionCommands",
        "EntryCommands",
        "GuestCommands",
        "LeaveCommands",
        "MembershipCommands",
        "NameCommands",
        "NodeCommands",
        "RelayCommands",
    ];

    // These copy the fields into a snapshot, an exit node's state or a response.
    private static readonly string[] Projections =
    [
        "EntryOperations",
        "Extract",
        "FleetNode",
        "MembershipStatePart",
        "ServerView",
        "StatusReader",
    ];

    [Test]
    public void Only_health_detection_command_handlers_and_projections_read_the_raw_fields()
    {
        IEnumerable<string> assemblies = Directory
            .EnumerateFiles(AppContext.BaseDirectory, "nexaloak*.dll", new EnumerationOptions { MatchCasing = MatchCasing.CaseInsensitive })
            .Where(file => file != GetType().Assembly.Location);

        Assert.That(
            assemblies.SelectMany(Readers),
            Is.EquivalentTo([.. HealthDetection, .. CommandHandlers, .. Projections]),
            "Read fleet.Server(node) instead, and add a capability to ServerView if none fits."
        );
    }

    private static HashSet<string> Readers(string assembly)
    {
        using var file = new PEReader(File.OpenRead(assembly));
        MetadataReader metadata = file.GetMetadataReader();
        HashSet<int> getters = [.. GetterTokens(metadata)];
        return
        [
            .. from method in metadata.MethodDefinitions.Select(metadata.GetMethodDefinition)
            where method.RelativeVirtualAddress != 0 && Calls(file.GetMethodBody(method.RelativeVirtualAddress).GetILBytes(), getters)
            select OutermostName(metadata, method.GetDeclaringType()),
        ];
    }

    private static IEnumerable<int> GetterTokens(MetadataReader metadata)
    {
        IEnumerable<int> defined =
            from handle in metadata.MethodDefinitions
            let method = metadata.GetMethodDefinition(handle)
            where IsGetter(metadata.GetTypeDefinition(method.GetDeclaringType()).Name, method.Name)
            select MetadataTokens.GetToken(handle);
        IEnumerable<int> referenced =
            from handle in metadata.MemberReferences
            let member = metadata.GetMemberReference(handle)
            where member.Parent.Kind == HandleKind.TypeReference
            where IsGetter(metadata.GetTypeReference((TypeReferenceHandle)member.Parent).Name, member.Name)
            select MetadataTokens.GetToken(handle);
        return defined.Concat(referenced);

        bool IsGetter(StringHandle type, StringHandle method) =>
            metadata.StringComparer.Equals(type, nameof(FleetNode)) && Getters.Contains(metadata.GetString(method));
    }

    private static bool Calls(ReadOnlySpan<byte> code, HashSet<int> methods)
    {
        for (; code.Length > sizeof(int); code = code[1..])
        {
            if (
                (ILOpCode)code[0] is ILOpCode.Call or ILOpCode.Callvirt
                && methods.Contains(BinaryPrimitives.ReadInt32LittleEndian(code[1..]))
            )
            {
                return true;
            }
        }

        return false;
    }

    // Lambdas and async methods are compiled into nested types.
    private static string OutermostName(MetadataReader metadata, TypeDefinitionHandle handle)
    {
        TypeDefinition type = metadata.GetTypeDefinition(handle);
        return type.IsNested ? OutermostName(metadata, type.GetDeclaringType()) : metadata.GetString(type.Name);
    }
}
