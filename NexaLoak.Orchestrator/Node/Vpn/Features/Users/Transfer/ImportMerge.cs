using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Users.Transfer;

/// <summary>A three-way merge of one user: the file, the fleet, and the file at the last import.</summary>
/// <param name="Record">The merged user.</param>
/// <param name="Baseline">The baseline for the next import. A change that was not applied stays pending in it.</param>
/// <param name="Applied">The settings that were taken from the file.</param>
/// <param name="Pending">The file's changes that were not applied, and how to apply them.</param>
internal sealed record ImportMerge(UserRecord Record, uint[] Baseline, List<string> Applied, List<string> Pending)
{
    // Matches neither side, so that every difference is a conflict.
    private const uint Unknown = 1;

    /// <summary>Merges <paramref name="file"/> into <paramref name="local"/>, which it modifies.</summary>
    public static ImportMerge Of(UserRecord file, UserRecord local, IReadOnlyList<uint> baseline, UserImportRequest options)
    {
        (uint[] theirs, uint[] ours) = (ImportSetting.HashAll(file), ImportSetting.HashAll(local));
        var merge = new ImportMerge(local, [.. theirs], [], []);

        // Links that were replaced here may have leaked, so not even an overwrite restores them.
        bool areRevoked = file.Id != local.Id && ImportSetting.HasCredentialsOf(file, baseline);
        foreach ((int i, ImportSetting setting) in ImportSetting.All.Index())
        {
            // An import by an earlier version left the settings that it did not know unset.
            uint last = baseline.Count > 0 ? baseline.ElementAtOrDefault(i) : Unknown;
            bool isLink = i is ImportSetting.Credentials or ImportSetting.Subscription or ImportSetting.LinkSettings;
            if ((areRevoked && isLink) || theirs[i] == ours[i] || (theirs[i] == last && !options.Overwrite))
            {
                continue;
            }

            if (options.Overwrite || (options.Update && ours[i] == last))
            {
                setting.Copy(file, local);
                merge.Applied.Add(setting.Name);
            }
            else
            {
                merge.Baseline[i] = last;
                merge.Pending.Add(
                    string.Intern(
                        ours[i] == last
                            ? $"the changed {setting.Name}: use --update"
                            : $"the file's {setting.Name}, in conflict with a local value: use --overwrite"
                    )
                );
            }
        }

        return merge;
    }
}
