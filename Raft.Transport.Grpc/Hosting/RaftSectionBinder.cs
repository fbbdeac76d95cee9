using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.Configuration;
using Raft.Core.Consensus;
using Raft.Core.Groups;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>
/// Binds the configuration section. Some options adapt to the state's size unless they are set, but the standard binder sets every
/// property of a subsection that has any key.
/// </summary>
[RequiresUnreferencedCode("Reads the options by reflection.")]
[RequiresDynamicCode("Reads the options by reflection.")]
internal static class RaftSectionBinder
{
    public static void Bind(IConfigurationSection section, RaftHostOptions options)
    {
        (RaftOptions consensus, RaftGroupOptions groups) = (options.Consensus with { }, options.Groups with { });
        (TimeSpan? checksumInterval, bool? waits) = (options.FixedChecksumInterval, options.ChosenWaitForAllFounders);
        section.Bind(options);
        options.FixedChecksumInterval = section[nameof(options.ChecksumInterval)] is null ? checksumInterval : options.ChecksumInterval;
        options.ChosenWaitForAllFounders = section[nameof(options.WaitForAllFounders)] is null ? waits : options.WaitForAllFounders;
        options.Consensus = CopyConfigured(section.GetSection(nameof(options.Consensus)), options.Consensus, consensus);
        options.Groups = CopyConfigured(section.GetSection(nameof(options.Groups)), options.Groups, groups);
    }

    private static T CopyConfigured<T>(IConfigurationSection section, T from, T to)
    {
        foreach (PropertyInfo property in typeof(T).GetProperties().Where(property => section[property.Name] is not null))
        {
            property.SetValue(to, property.GetValue(from));
        }

        return to;
    }
}
