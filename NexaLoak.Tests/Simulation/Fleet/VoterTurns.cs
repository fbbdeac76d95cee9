namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>Runs one pass of the voters' controllers, and ends those of a leader that has lost its office.</summary>
internal sealed class VoterTurns(World world)
{
    private (VoterServices Services, ulong Term)? _leading;

    public void Run()
    {
        ReplicatedLog log = world.Log;
        if (_leading is var (services, term) && (log.Leader is null || term != log.Term))
        {
            services.StepDown(term);
            _leading = null;
        }

        if (log.Leader is { } leader)
        {
            _leading = (leader.Process!.Voter, log.Term);
            leader.Process.Voter.Lead(log.Term);
        }

        foreach (Server voter in log.Voters.Where(voter => voter.IsConnected))
        {
            voter.Process!.Voter.Follow();
        }
    }
}
