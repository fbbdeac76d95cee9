using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Simulation.Fleet;

namespace NexaLoak.Tests.Simulation.Blocks;

/// <summary>The fleet pays for nothing, and gives up no server, unless a block other than a shutdown or a lie is the reason.</summary>
internal sealed class WasteCheck(World world)
{
    // The fleet may learn of the end of a block only after its quota has reset.
    private static readonly TimeSpan Memory = TimeSpan.FromHours(2);

    private readonly Dictionary<string, TimeSpan> _hinderedAt = [];

    public void Step()
    {
        foreach (string address in world.Servers.SelectMany(server => server.Addresses).Where(world.Censor.Hinders))
        {
            _hinderedAt[address] = world.Now;
        }
    }

    public void OnAccepted(FleetData before, Command command)
    {
        if (command.OrderSuccessor?.Order.Replaces is { } name)
        {
            Require(before.Nodes[name].Address, Invariant.ShutdownCostsNothing, "orders a successor for");
        }
        else if (command.StepMachine is { From: MachineStage.Serving, To: MachineStage.Moving } move)
        {
            Require(before.Machines.Machines[move.Id].Address, Invariant.ShutdownCostsNothing, "pays to replace");
        }
        else if (command.StepMachine is { From: MachineStage.Joined, To: MachineStage.Deleting } rejection)
        {
            Require(before.Machines.Machines[rejection.Id].Address, Invariant.NoServingServerDeleted, "deletes the new server at");
        }
    }

    private void Require(string address, Invariant invariant, string action)
    {
        if (!world.Censor.Hinders(address) && !(_hinderedAt.TryGetValue(address, out TimeSpan last) && world.Now - last < Memory))
        {
            world.Fail(invariant, $"The fleet {action} {address}, which is neither blocked nor lied about.");
        }
    }
}
