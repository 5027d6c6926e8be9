/** The codecs of the messages that travel over NATS. */
import type { AgentBeat, AgentBeatInput } from "./generated/muster/state/v1/AgentBeat.ts";
import type { ControllerBeat, ControllerBeatInput } from "./generated/muster/state/v1/ControllerBeat.ts";
import type { ObservationInput, Observation as WireObservation } from "./generated/muster/state/v1/Observation.ts";
import { type Codec, codec, loadProto } from "./load-proto.ts";

const messages = loadProto("muster/state/v1/state.proto");
const codecOf = <Input, Output>(name: string): Codec<Input, Output> =>
  codec(messages.lookupType(`muster.state.v1.${name}`));

export const observationCodec = codecOf<ObservationInput, WireObservation>("Observation");
export const agentHeartbeatCodec = codecOf<AgentBeatInput, AgentBeat>("AgentBeat");
export const controllerHeartbeatCodec = codecOf<ControllerBeatInput, ControllerBeat>("ControllerBeat");
export type { AgentBeat, ControllerBeat, WireObservation };
