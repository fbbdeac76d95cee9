using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users.Transfer;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Plans and balances in tables.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class PlanImportTests : IDisposable
{
    private const long Now = FleetBuilder.Time;
    private const long Day = TimeSpan.MillisecondsPerDay;

    private readonly ImportFleet _fleet = new();

    public PlanImportTests()
    {
        var plan = new PlanRecord
        {
            Name = "Месяц",
            TermMs = 30 * Day,
            QuotaBytes = 50,
            ResetDays = 7,
            Devices = 2,
        };
        Save(plan, isNew: true);
    }

    public void Dispose() => _fleet.Dispose();

    [Test]
    public void A_row_gets_what_it_leaves_empty_from_its_plan_and_a_repeat_changes_nothing()
    {
        const string Table = "name,Тариф,quota\ndora,месяц,\nemil,МЕСЯЦ,70B\nfay,,";

        Assert.That(_fleet.Import(Table).Complete);
        _fleet.Inner.Time.Advance(TimeSpan.FromDays(1));
        UserImportResponse repeat = _fleet.Import(Table, new(Overwrite: true));

        Assert.That(_fleet["dora"] is { Plan: "Месяц", TermMs: 30 * Day, ExpiresUnixMs: Now + (30 * Day), QuotaBytes: 50, ResetDays: 7 });
        Assert.That(_fleet["emil"] is { Plan: "Месяц", QuotaBytes: 70, Devices: 2 });
        Assert.That(_fleet["fay"] is { Plan: "", TermMs: 0, QuotaBytes: 0 });
        Assert.That((repeat.Updated, repeat.Complete), Is.EqualTo((0, true)));
    }

    [TestCase("name,plan\ndora,gold", false)]
    [TestCase("name,plan,expires,quota\ndora,gold,30d,5GB", true)]
    public void An_unknown_plan_is_a_loss_if_the_row_needs_its_limits(string table, bool isComplete)
    {
        Assert.That(_fleet.Import(table).Complete, Is.EqualTo(isComplete));
        Assert.That(_fleet["dora"].Plan, Is.EqualTo("gold"));
    }

    [Test]
    public void A_corrected_plan_supplies_its_limits([Values("", ",expires,quota")] string columns, [Values("Мсяц", "trial")] string wrong)
    {
        Save(
            new PlanRecord
            {
                Name = "trial",
                TermMs = Day,
                QuotaBytes = 1,
            },
            isNew: true
        );
        string cells = columns.Length == 0 ? "" : ",,";
        _fleet.Import($"name,plan{columns}\ndora,{wrong}{cells}");

        Assert.That(_fleet.Import($"name,plan{columns}\ndora,Месяц{cells}", new(Update: true)).Complete);

        Assert.That(_fleet["dora"] is { Plan: "Месяц", ExpiresUnixMs: Now + (30 * Day), QuotaBytes: 50, ResetDays: 7, Devices: 2 });
    }

    [Test]
    public void A_changed_plan_leaves_the_rows_that_were_imported_before()
    {
        const string Table = "name,plan,expires,quota\ndora,Месяц,,";
        _fleet.Import(Table);
        FleetUser before = _fleet["dora"];
        Save(
            new PlanRecord
            {
                Name = "Месяц",
                TermMs = Day,
                QuotaBytes = 1,
            },
            isNew: false
        );

        _fleet.Import(Table, new(Overwrite: true));

        Assert.That(_fleet["dora"], Is.EqualTo(before));
    }

    [Test]
    public void An_account_without_a_plan_keeps_its_limits_when_a_row_names_one()
    {
        _fleet.Import("name,expires\ndora,90d");

        UserImportResponse report = _fleet.Import("name,plan\ndora,Месяц", new(Update: true));

        Assert.That(_fleet["dora"] is { Plan: "Месяц", ExpiresUnixMs: Now + (90 * Day), QuotaBytes: 0 });
        Assert.That(report.Users.Single().Notes, Has.One.Contains("until a renewal"));
    }

    [Test]
    public void In_a_fleet_without_plans_the_column_is_a_label()
    {
        using var fleet = new ImportFleet();

        Assert.That(fleet.Import("name,plan,expires\ndora,gold,30d").Complete);
    }

    [Test]
    public void A_table_without_those_columns_leaves_the_plan_and_the_extra_data_alone()
    {
        RenewAnna();
        FleetUser before = _fleet["anna"];

        _fleet.Import($"name,uuid,note\nanna,{before.Id},paid", new(Overwrite: true));

        Assert.That(_fleet["anna"], Is.EqualTo(before with { Note = "paid" }));
    }

    [Test]
    public async Task The_fleets_own_table_changes_nothing()
    {
        RenewAnna();
        RenewAnna();
        FleetUser before = _fleet["anna"];

        UserImportResponse report = _fleet.Import(await ExportAsync(), new(Overwrite: true));

        Assert.That((_fleet["anna"], report.Complete), Is.EqualTo((before, true)));
        Assert.That(report.Warnings, Has.None.Contains("not read"));
    }

    [TestCase(6, 1_050UL)]
    [TestCase(8, 50UL)]
    public async Task An_old_export_gives_the_balance_of_the_day_of_its_import(int days, ulong left)
    {
        RenewAnna();
        byte[] table = await ExportAsync();
        _fleet.Send(new Command { RemoveUsers = new RemoveUsers { Names = { "anna" } } });
        _fleet.Inner.Time.Advance(TimeSpan.FromDays(days));

        _fleet.Import(table);

        Assert.That(Balance.Of(_fleet["anna"], _fleet.Inner.Fleet.Traffic, Now + (days * Day)).LeftBytes, Is.EqualTo(left));
    }

    private void Save(PlanRecord plan, bool isNew) =>
        _fleet.Send(
            new Command
            {
                SavePlan = new SavePlan { Plan = plan, IsNew = isNew },
            }
        );

    private void RenewAnna()
    {
        _fleet.Inner.Time.Advance(TimeSpan.FromMilliseconds(1_234));
        var renewal = new ChangeUsers
        {
            Patch = new PatchUser { Name = "anna" },
            Purchase = Purchase.Renewal,
            Plan = "месяц",
        };
        _fleet.Send(new Command { ChangeUsers = renewal });
    }

    private async Task<byte[]> ExportAsync()
    {
        using var table = new MemoryStream();
        await UserExport.WriteCsvAsync(table, _fleet.Inner.Fleet, _ => "", _fleet.Inner.Time.GetUtcNow().ToUnixTimeMilliseconds());
        return table.ToArray();
    }
}
