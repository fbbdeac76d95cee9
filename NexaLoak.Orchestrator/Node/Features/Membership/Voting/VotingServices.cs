using NexaLoak.Orchestrator.Features.Membership.Leadership;

namespace NexaLoak.Orchestrator.Features.Membership.Voting;

/// <summary>Who votes, on a server that does.</summary>
internal static class VotingServices
{
    /// <summary>Registers the feature.</summary>
    public static IServiceCollection AddVoting(this IServiceCollection services, VotingOptions options, VoterFiles files) => services
        .AddSingleton(options)
        .AddSingleton(files)
        .AddSingleton<ProviderErrors>()
        .AddSingleton<LeadershipTransfer>()
        .AddController<ProviderAccessController>()
        .AddController<VoterCredentials>()
        .AddController<VoterController>();
}
