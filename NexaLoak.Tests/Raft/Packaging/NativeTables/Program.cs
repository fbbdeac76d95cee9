using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Raft.Core.Log;
using Raft.Core.StateMachine;

// Takes a snapshot of tables at several depths, and restores it. Verifying it as a whole would create each item a second time.
var shop = new Shop();
for (int i = 0; i < 20_000; i++)
{
    shop.Apply(new Entry(1, 1, EntryType.Command, shop.Commands.Encode(i)));
}

using var content = new MemoryStream();
Item.Created = 0;
shop.Capture().WriteTo(content, CancellationToken.None);
int copies = Item.Created / 20_000;
content.Position = 0;
var restored = new Shop();
restored.Restore(content);
bool isSame = await shop.ComputeChecksumAsync(default) == await restored.ComputeChecksumAsync(default);
Console.Write($"{restored.State.Shelves[0].Items["all"].Count} items, {copies} copy, {(isSame ? "same" : "other")} checksum");

sealed record Item(int Number)
{
    public static int Created { get; set; }

    public int Number { get; } = ++Created > 0 ? Number : 0;
}

sealed record Shelf(Table<string, Table<int, Item>> Items);

sealed record Stock(ImmutableArray<Shelf> Shelves);

sealed class Shop() : JsonStateMachine<Stock, int, int>(new([new(Table<string, Table<int, Item>>.Empty)]), ShopJson.Default.Options)
{
    protected override (Stock, int) Apply(Stock state, int command)
    {
        Table<string, Table<int, Item>> shelf = state.Shelves[0].Items;
        Table<int, Item> items = shelf.GetValueOrDefault("all", Table<int, Item>.Empty).Add(command, new(command));
        return (new([new(shelf.SetItem("all", items))]), items.Count);
    }
}

[JsonSerializable(typeof(Stock))]
partial class ShopJson : JsonSerializerContext;
