using System.Diagnostics.CodeAnalysis;
using NexaLoak.Orchestrator.Api;

namespace NexaLoak.Orchestrator.Features;

/// <summary>Registers controllers. Each is a singleton that runs with the node and reports to its status.</summary>
internal static class ControllerServices
{
    /// <summary>Registers a controller whose constructor takes only services.</summary>
    public static IServiceCollection AddController<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(
        this IServiceCollection services
    )
        where T : Controller => services.AddSingleton<T>().AddHostedService(Register<T>);

    /// <summary>Registers a controller that a factory creates.</summary>
    public static IServiceCollection AddController<T>(this IServiceCollection services, Func<IServiceProvider, T> create)
        where T : Controller => services.AddSingleton(create).AddHostedService(Register<T>);

    private static T Register<T>(IServiceProvider services)
        where T : Controller
    {
        T controller = services.GetRequiredService<T>();
        services.GetRequiredService<ControllerRegistry>().Add(controller.Name, controller.Health);
        return controller;
    }
}
