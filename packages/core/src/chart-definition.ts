import { ApiObject } from "./api-object.ts";

/** An object of a Helm chart's `crds` folder. It gives way if the program has the same one already. */
export class ChartDefinition extends ApiObject {
  override toJson(): ReturnType<ApiObject["toJson"]> {
    const namesakes = this.node.root.node
      .findAll()
      .filter((each) => ApiObject.isApiObject(each) && each.kind === this.kind && each.name === this.name);
    const chosen = namesakes.find((each) => !(each instanceof ChartDefinition)) ?? namesakes[0];
    return chosen === this ? super.toJson() : undefined;
  }
}
