using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet;

/// <summary>Applies one kind of command. It must be a pure function of its arguments.</summary>
internal delegate Transition CommandHandler(FleetData fleet, Command command, CommandOrigin origin);
