using Raft.Core.StateMachine;

namespace JobQueue;

/// <summary>All jobs that are not done.</summary>
/// <param name="Last">Id of the newest job.</param>
/// <param name="Jobs">The jobs by id, the oldest first.</param>
internal sealed record Queue(long Last, Table<long, Job> Jobs);

/// <summary>Something to do.</summary>
/// <param name="Id">Its number.</param>
/// <param name="Text">What is to be done.</param>
/// <param name="Worker">Who does it, or did not get it done in time.</param>
/// <param name="Until">When somebody else may take it.</param>
internal sealed record Job(long Id, string Text, string? Worker = null, DateTimeOffset Until = default);
