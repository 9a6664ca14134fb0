/** Tells the lists of scheduled messages that this page has changed one. */
import { Emitter } from "../sdk.ts";

class Changes extends Emitter<{ change: undefined }> {
  report(): void {
    this.emit("change", undefined);
  }
}

export const scheduledChanges = new Changes();
