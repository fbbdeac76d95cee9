using System.Globalization;
using System.Text;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>What an operator asks and says about bans.</summary>
internal static class BanEndpoints
{
    /// <summary>Adds the routes.</summary>
    public static void MapBans(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapCommands(Scopes.Operate);
        group.MapProbes();
        group.MapGet("/bans", (FleetState state, TimeProvider time) => BanTable.Of(state.View.Fleet, time.GetUtcNow())).WithSummary("Says for each server which networks reach it.");
        group.MapPost("/bans/{name}/confirm", async (string name, bool? dryRun, FleetState state, FleetRequests requests, CancellationToken cancellation) =>
        {
            var confirm = new Command { SettleBan = new SettleBan { Name = name, IsBanned = true } };
            if (dryRun is true)
            {
                requests.Try(confirm);
                return $"{name} would leave the domain as a banned server, whatever holds the fleet back.";
            }

            await requests.SendAsync(confirm, cancellation);
            return state.View.Fleet.Bans.Bans.GetValueOrDefault(name) is { Networks.IsEmpty: false }
                ? $"{name} leaves the domain. It comes back once it is reached again, or when you say 'nexaloak ban clear {name}'."
                : $"{name} leaves the domain until you say 'nexaloak ban clear {name}': no observer finds it banned.";
        }).WithSummary("Takes a server out of the domain that is banned.");
        group.MapPost("/bans/{name}/clear", async (string name, bool? dryRun, FleetRequests requests, CancellationToken cancellation) =>
        {
            var clear = new Command { SettleBan = new SettleBan { Name = name } };
            if (dryRun is true)
            {
                requests.Try(clear);
                return $"{name} would count as reached, and come back. Whoever says otherwise now is not believed until he has reached it himself.";
            }

            await requests.SendAsync(clear, cancellation);
            return $"{name} counts as reached. Whoever says otherwise now is not believed until he has reached it himself.";
        }).WithSummary("Lets a server come back that is not banned.");
        group.MapGet("/observers", (FleetState state, ObservationPlanReader plan, TimeProvider time) => Describe(plan.Current, state.View.Fleet, time.GetUtcNow())).WithSummary("Says who looks at the servers from outside.");
        group.MapPost("/observers", async (Principal visitor, HttpRequest request, ObservationDocument document, IFleetSecrets secrets, CancellationToken cancellation) =>
        {
            using var body = new StreamReader(request.Body);
            string text = await body.ReadToEndAsync(cancellation);
            ObservationPlan plan = document.Read(text);
            await secrets.SetAsync(SecretNames.Observers, text, visitor.Name, cancellation);
            return plan.Sources.Count == 0
                ? "From now on the fleet goes by its users' own connections alone."
                : string.Create(CultureInfo.InvariantCulture, $"From now on {Count(plan.Sources.Count)} every {plan.Every.TotalSeconds:0} s. 'nexaloak ban list' shows what they find.");
        }).WithSummary("Sets the document that names observers.");
    }

    private static string Count(int observers) => observers == 1 ? "1 observer looks" : string.Create(CultureInfo.InvariantCulture, $"{observers} observers look");

    // Their addresses are told to nobody.
    private static string Describe(ObservationPlan plan, FleetData fleet, DateTimeOffset now)
    {
        if (plan.Sources.Count == 0)
        {
            return "Nobody looks from outside: the fleet goes by its users' own connections. Name observers with 'nexaloak ban observers FILE'.";
        }

        var text = new StringBuilder();
        foreach (string source in plan.Sources.Select(source => source.Name))
        {
            // One that looks from several networks is an observer in each.
            string[] told = [.. fleet.Bans.Observers.Where(seen => seen.Value.IsFrom(seen.Key, source)).Select(seen => Describe(seen.Value, now))];
            text.Append(source).Append(": ").AppendJoin("; ", told.Length > 0 ? told : ["has told nothing yet"]).Append('\n');
        }

        return text.ToString().TrimEnd();
    }

    private static string Describe(Observer seen, DateTimeOffset now) =>
        string.Create(CultureInfo.InvariantCulture, $"{seen.Place}, heard {Age(now, seen)} s ago{(seen.BlindSinceUnixMs > 0 ? ", reaches no server" : "")}");

    private static long Age(DateTimeOffset now, Observer seen) => Math.Max(0, (now.ToUnixTimeMilliseconds() - seen.SeenUnixMs) / 1000);
}
