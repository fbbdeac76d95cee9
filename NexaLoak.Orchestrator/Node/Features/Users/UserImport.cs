using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>Takes over the users of another panel.</summary>
internal sealed class UserImport(FleetUpdates updates, FleetRequests requests, IFleetSecrets secrets)
{
    // Each thousand of them is work for all servers.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>Takes them over. Doing it twice does no harm.</summary>
    /// <param name="upload">The panel's file.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task<UserImportResponse> RunAsync(Stream upload, CancellationToken cancellationToken)
    {
        using var file = new MemoryStream();
        await upload.CopyToAsync(file, cancellationToken);
        PanelUsers panel = OperatorException.Validate(() => PanelFile.Read(file.ToArray(), "The file"));
        PagedMap<string, FleetUser> known = (await updates.ReadAsync(cancellationToken)).Users.Users;
        HashSet<string> ids = [.. known.Values.Select(user => user.Id)];
        var refused = new List<string>(panel.Others);
        var taken = new List<UserRecord>();
        foreach (UserRecord user in panel.Users.Where(user => known.GetValueOrDefault(user.Name)?.Id != user.Id))
        {
            if (!UserCommands.IsName(user.Name) || known.ContainsKey(user.Name) || !ids.Add(user.Id))
            {
                refused.Add(user.Name);
            }
            else
            {
                user.Token = Guid.NewGuid().ToString();
                user.Note = FleetRules.ToText(user.Note);
                user.PanelToken = FleetRules.ToText(user.PanelToken);
                user.ExpiresUnixMs = Math.Min(user.ExpiresUnixMs, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds());
                user.HoldMs = Math.Min(user.HoldMs, UserCommands.LongestHoldMs);
                taken.Add(user);
            }
        }

        foreach (UserRecord[] some in taken.Chunk(UserCommands.MostAtOnce))
        {
            await requests.SendAsync(new Command { SaveUsers = new SaveUsers { AreNew = true, Users = { some } } }, Patience, cancellationToken).ConfigureAwait(false);
        }

        if (panel.Key.Length > 0)
        {
            await secrets.SetAsync(SecretNames.Marzban, panel.Key, "import", cancellationToken).ConfigureAwait(false);
        }

        return new UserImportResponse(panel.Users.Count + panel.Others.Count, taken.Count, [.. refused.Select(name => FleetRules.ToText(name))]);
    }
}
