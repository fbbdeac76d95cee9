using System.Globalization;
using System.Text;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Tells how an order fares, with all further tries, as lines that only grow: a pure function.</summary>
internal static class MachineStory
{
    /// <summary>First line while the order goes on.</summary>
    public const string GoesOn = "goes on";

    /// <summary>First line once a server serves.</summary>
    public const string Done = "done";

    /// <summary>First line when it was given up.</summary>
    public const string Failed = "failed";

    /// <summary>How it stands, what is going on just now, and a line for each stage.</summary>
    /// <exception cref="OperatorException">There is no such order.</exception>
    public static string Of(FleetData fleet, string order)
    {
        if (!fleet.Machines.Machines.TryGetValue(order, out Machine? machine))
        {
            throw new OperatorException("The fleet does not know this order any more. 'nexaloak status' shows how the servers are.");
        }

        var lines = new StringBuilder();
        for (Machine? next = machine; next is not null; next = fleet.Machines.Machines.Values.FirstOrDefault(other => other.After == next.Id))
        {
            machine = next;
            Tell(lines, machine);
        }

        string state = machine.ServedUnixMs != 0 ? Done
            : machine.Stage == MachineStage.Gone && (machine.Failure.Length == 0 || machine.Tries >= MachinePlanner.MostTries) ? Failed
            : GoesOn;
        return $"{state}\n{machine.Note}{lines}";
    }

    private static void Tell(StringBuilder lines, Machine machine)
    {
        for (int i = 0; i < machine.Stages.Length; i++)
        {
            double seconds = (machine.Stages[i].UnixMs - machine.OrderedUnixMs) / 1000.0;
            string text = machine.Stages[i].Stage switch
            {
                MachineStage.Ordered => $"ordered in {machine.Place} for {MachineGates.Money(machine.MonthlyCents)} a month",
                MachineStage.Created => "made by the provider",
                MachineStage.Addressed => $"has the address {machine.Address}",
                MachineStage.Reached => "lets the fleet in, and is set up",
                MachineStage.Installed => $"set up ({machine.Quality.Split("; ")[0]})",
                MachineStage.Joined => "belongs to the fleet, and is tested",
                MachineStage.Serving => $"passed the test ({machine.Quality.Split("; ")[^1]})",
                MachineStage.Moving => "gets another address",
                MachineStage.Deleting => machine.Failure.Length > 0 ? $"given up: {machine.Failure}" : "leaves",
                _ => "deleted",
            };
            lines.Append(CultureInfo.InvariantCulture, $"\n{seconds,6:0.0} s  {machine.Name}: {text}");
        }
    }
}
