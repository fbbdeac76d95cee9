using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Users.Transfer;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>Makes the fleet's users those of a panel. The panel may change at any time until it stops.</summary>
internal static class PanelUsers
{
    private const int NamesPerRequest = 500;

    /// <summary>While the panel serves, it overwrites what the fleet has of its users. Later, changes in the fleet stay.</summary>
    /// <returns>The result of the import.</returns>
    public static async Task<UserImportResponse> CopyAsync(
        PanelSnapshot snapshot,
        bool panelServes,
        OperatorClient node,
        ServerConnection server,
        FleetDirectory directory,
        UpProgress progress,
        CancellationToken cancellationToken
    )
    {
        string[] names = [.. snapshot.Users.Where(user => user.Error is null).Select(user => user.Record.Name)];
        string[] gone = [.. directory.PanelUsers.Except(names).Intersect(await ListAsync())];
        if (gone.Length > 0)
        {
            await ChangeAsync(new BulkUsersRequest("delete"), gone);
            progress.Detail($"removed {Plural.Of(gone.Length, "user")} whom the panel has deleted since the last import");
        }

        directory.MarkPanelUsers(names);
        var options = new UserImportRequest(Update: true, Overwrite: panelServes);
        UserImportResponse result = await node.UploadAsync(TransferOperations.Import, options, snapshot.Archive, cancellationToken);
        foreach (IGrouping<string, string> same in snapshot.Groups.Keys.Intersect(await ListAsync()).GroupBy(name => snapshot.Groups[name]))
        {
            await ChangeAsync(new BulkUsersRequest("edit") { Groups = same.Key.Split(',') }, same);
        }

        return result;

        Task<string[]> ListAsync() => server.ListUsersAsync(cancellationToken);

        async Task ChangeAsync(BulkUsersRequest change, IEnumerable<string> users)
        {
            foreach (string[] some in users.Chunk(NamesPerRequest))
            {
                await node.CallAsync(UserOperations.Bulk, change with { Names = some }, cancellationToken);
            }
        }
    }
}
