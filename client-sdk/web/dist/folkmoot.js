var __defProp = Object.defineProperty;
var __getOwnPropNames = Object.getOwnPropertyNames;
var __esm = (fn, res, err) => function __init() {
  if (err) throw err[0];
  try {
    return fn && (res = (0, fn[__getOwnPropNames(fn)[0]])(fn = 0)), res;
  } catch (e) {
    throw err = [e], e;
  }
};
var __export = (target, all) => {
  for (var name in all)
    __defProp(target, name, { get: all[name], enumerable: true });
};

// node_modules/@bufbuild/protobuf/dist/esm/types.js
var init_types = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/types.js"() {
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/is-message.js
function isMessage(arg, schema) {
  const isMessage2 = arg !== null && typeof arg == "object" && "$typeName" in arg && typeof arg.$typeName == "string";
  if (!isMessage2) {
    return false;
  }
  if (schema === void 0) {
    return true;
  }
  return schema.typeName === arg.$typeName;
}
var init_is_message = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/is-message.js"() {
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/descriptors.js
var ScalarType;
var init_descriptors = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/descriptors.js"() {
    (function(ScalarType2) {
      ScalarType2[ScalarType2["DOUBLE"] = 1] = "DOUBLE";
      ScalarType2[ScalarType2["FLOAT"] = 2] = "FLOAT";
      ScalarType2[ScalarType2["INT64"] = 3] = "INT64";
      ScalarType2[ScalarType2["UINT64"] = 4] = "UINT64";
      ScalarType2[ScalarType2["INT32"] = 5] = "INT32";
      ScalarType2[ScalarType2["FIXED64"] = 6] = "FIXED64";
      ScalarType2[ScalarType2["FIXED32"] = 7] = "FIXED32";
      ScalarType2[ScalarType2["BOOL"] = 8] = "BOOL";
      ScalarType2[ScalarType2["STRING"] = 9] = "STRING";
      ScalarType2[ScalarType2["BYTES"] = 12] = "BYTES";
      ScalarType2[ScalarType2["UINT32"] = 13] = "UINT32";
      ScalarType2[ScalarType2["SFIXED32"] = 15] = "SFIXED32";
      ScalarType2[ScalarType2["SFIXED64"] = 16] = "SFIXED64";
      ScalarType2[ScalarType2["SINT32"] = 17] = "SINT32";
      ScalarType2[ScalarType2["SINT64"] = 18] = "SINT64";
    })(ScalarType || (ScalarType = {}));
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/wire/varint.js
function varint64read() {
  let lowBits = 0;
  let highBits = 0;
  for (let shift = 0; shift < 28; shift += 7) {
    let b = this.buf[this.pos++];
    lowBits |= (b & 127) << shift;
    if ((b & 128) == 0) {
      this.assertBounds();
      return [lowBits, highBits];
    }
  }
  let middleByte = this.buf[this.pos++];
  lowBits |= (middleByte & 15) << 28;
  highBits = (middleByte & 112) >> 4;
  if ((middleByte & 128) == 0) {
    this.assertBounds();
    return [lowBits, highBits];
  }
  for (let shift = 3; shift <= 31; shift += 7) {
    let b = this.buf[this.pos++];
    highBits |= (b & 127) << shift;
    if ((b & 128) == 0) {
      this.assertBounds();
      return [lowBits, highBits];
    }
  }
  throw new Error("invalid varint");
}
function varint64write(lo, hi, bytes2) {
  for (let i = 0; i < 28; i = i + 7) {
    const shift = lo >>> i;
    const hasNext = !(shift >>> 7 == 0 && hi == 0);
    const byte = (hasNext ? shift | 128 : shift) & 255;
    bytes2.push(byte);
    if (!hasNext) {
      return;
    }
  }
  const splitBits = lo >>> 28 & 15 | (hi & 7) << 4;
  const hasMoreBits = !(hi >> 3 == 0);
  bytes2.push((hasMoreBits ? splitBits | 128 : splitBits) & 255);
  if (!hasMoreBits) {
    return;
  }
  for (let i = 3; i < 31; i = i + 7) {
    const shift = hi >>> i;
    const hasNext = !(shift >>> 7 == 0);
    const byte = (hasNext ? shift | 128 : shift) & 255;
    bytes2.push(byte);
    if (!hasNext) {
      return;
    }
  }
  bytes2.push(hi >>> 31 & 1);
}
function int64FromString(dec) {
  const minus = dec[0] === "-";
  if (minus) {
    dec = dec.slice(1);
  }
  const base = 1e6;
  let lowBits = 0;
  let highBits = 0;
  function add1e6digit(begin, end2) {
    const digit1e6 = Number(dec.slice(begin, end2));
    highBits *= base;
    lowBits = lowBits * base + digit1e6;
    if (lowBits >= TWO_PWR_32_DBL) {
      highBits = highBits + (lowBits / TWO_PWR_32_DBL | 0);
      lowBits = lowBits % TWO_PWR_32_DBL;
    }
  }
  add1e6digit(-24, -18);
  add1e6digit(-18, -12);
  add1e6digit(-12, -6);
  add1e6digit(-6);
  return minus ? negate(lowBits, highBits) : newBits(lowBits, highBits);
}
function int64ToString(lo, hi) {
  let bits = newBits(lo, hi);
  const negative = bits.hi & 2147483648;
  if (negative) {
    bits = negate(bits.lo, bits.hi);
  }
  const result2 = uInt64ToString(bits.lo, bits.hi);
  return negative ? "-" + result2 : result2;
}
function uInt64ToString(lo, hi) {
  ({ lo, hi } = toUnsigned(lo, hi));
  if (hi <= 2097151) {
    return String(TWO_PWR_32_DBL * hi + lo);
  }
  const low = lo & 16777215;
  const mid = (lo >>> 24 | hi << 8) & 16777215;
  const high = hi >> 16 & 65535;
  let digitA = low + mid * 6777216 + high * 6710656;
  let digitB = mid + high * 8147497;
  let digitC = high * 2;
  const base = 1e7;
  if (digitA >= base) {
    digitB += Math.floor(digitA / base);
    digitA %= base;
  }
  if (digitB >= base) {
    digitC += Math.floor(digitB / base);
    digitB %= base;
  }
  return digitC.toString() + decimalFrom1e7WithLeadingZeros(digitB) + decimalFrom1e7WithLeadingZeros(digitA);
}
function toUnsigned(lo, hi) {
  return { lo: lo >>> 0, hi: hi >>> 0 };
}
function newBits(lo, hi) {
  return { lo: lo | 0, hi: hi | 0 };
}
function negate(lowBits, highBits) {
  highBits = ~highBits;
  if (lowBits) {
    lowBits = ~lowBits + 1;
  } else {
    highBits += 1;
  }
  return newBits(lowBits, highBits);
}
function varint32write(value, bytes2) {
  if (value >= 0) {
    while (value > 127) {
      bytes2.push(value & 127 | 128);
      value = value >>> 7;
    }
    bytes2.push(value);
  } else {
    for (let i = 0; i < 9; i++) {
      bytes2.push(value & 127 | 128);
      value = value >> 7;
    }
    bytes2.push(1);
  }
}
function varint32read() {
  let b = this.buf[this.pos++];
  let result2 = b & 127;
  if ((b & 128) == 0) {
    this.assertBounds();
    return result2;
  }
  b = this.buf[this.pos++];
  result2 |= (b & 127) << 7;
  if ((b & 128) == 0) {
    this.assertBounds();
    return result2;
  }
  b = this.buf[this.pos++];
  result2 |= (b & 127) << 14;
  if ((b & 128) == 0) {
    this.assertBounds();
    return result2;
  }
  b = this.buf[this.pos++];
  result2 |= (b & 127) << 21;
  if ((b & 128) == 0) {
    this.assertBounds();
    return result2;
  }
  b = this.buf[this.pos++];
  result2 |= (b & 15) << 28;
  for (let readBytes = 5; (b & 128) !== 0 && readBytes < 10; readBytes++)
    b = this.buf[this.pos++];
  if ((b & 128) != 0)
    throw new Error("invalid varint");
  this.assertBounds();
  return result2 >>> 0;
}
var TWO_PWR_32_DBL, decimalFrom1e7WithLeadingZeros;
var init_varint = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/wire/varint.js"() {
    TWO_PWR_32_DBL = 4294967296;
    decimalFrom1e7WithLeadingZeros = (digit1e7) => {
      const partial = String(digit1e7);
      return "0000000".slice(partial.length) + partial;
    };
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/proto-int64.js
function makeInt64Support() {
  const dv = new DataView(new ArrayBuffer(8));
  const ok = typeof BigInt === "function" && typeof dv.getBigInt64 === "function" && typeof dv.getBigUint64 === "function" && typeof dv.setBigInt64 === "function" && typeof dv.setBigUint64 === "function" && (!!globalThis.Deno || typeof process != "object" || typeof process.env != "object" || process.env.BUF_BIGINT_DISABLE !== "1");
  if (ok) {
    const MIN = BigInt("-9223372036854775808");
    const MAX = BigInt("9223372036854775807");
    const UMIN = BigInt("0");
    const UMAX = BigInt("18446744073709551615");
    return {
      zero: BigInt(0),
      supported: true,
      parse(value) {
        const bi = typeof value == "bigint" ? value : BigInt(value);
        if (bi > MAX || bi < MIN) {
          throw new Error(`invalid int64: ${value}`);
        }
        return bi;
      },
      uParse(value) {
        const bi = typeof value == "bigint" ? value : BigInt(value);
        if (bi > UMAX || bi < UMIN) {
          throw new Error(`invalid uint64: ${value}`);
        }
        return bi;
      },
      enc(value) {
        dv.setBigInt64(0, this.parse(value), true);
        return {
          lo: dv.getInt32(0, true),
          hi: dv.getInt32(4, true)
        };
      },
      uEnc(value) {
        dv.setBigInt64(0, this.uParse(value), true);
        return {
          lo: dv.getInt32(0, true),
          hi: dv.getInt32(4, true)
        };
      },
      dec(lo, hi) {
        dv.setInt32(0, lo, true);
        dv.setInt32(4, hi, true);
        return dv.getBigInt64(0, true);
      },
      uDec(lo, hi) {
        dv.setInt32(0, lo, true);
        dv.setInt32(4, hi, true);
        return dv.getBigUint64(0, true);
      }
    };
  }
  return {
    zero: "0",
    supported: false,
    parse(value) {
      if (typeof value != "string") {
        value = value.toString();
      }
      assertInt64String(value);
      return value;
    },
    uParse(value) {
      if (typeof value != "string") {
        value = value.toString();
      }
      assertUInt64String(value);
      return value;
    },
    enc(value) {
      if (typeof value != "string") {
        value = value.toString();
      }
      assertInt64String(value);
      return int64FromString(value);
    },
    uEnc(value) {
      if (typeof value != "string") {
        value = value.toString();
      }
      assertUInt64String(value);
      return int64FromString(value);
    },
    dec(lo, hi) {
      return int64ToString(lo, hi);
    },
    uDec(lo, hi) {
      return uInt64ToString(lo, hi);
    }
  };
}
function assertInt64String(value) {
  if (!/^-?[0-9]+$/.test(value)) {
    throw new Error("invalid int64: " + value);
  }
}
function assertUInt64String(value) {
  if (!/^[0-9]+$/.test(value)) {
    throw new Error("invalid uint64: " + value);
  }
}
var protoInt64;
var init_proto_int64 = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/proto-int64.js"() {
    init_varint();
    protoInt64 = /* @__PURE__ */ makeInt64Support();
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/reflect/scalar.js
function scalarZeroValue(type, longAsString) {
  switch (type) {
    case ScalarType.STRING:
      return "";
    case ScalarType.BOOL:
      return false;
    case ScalarType.DOUBLE:
    case ScalarType.FLOAT:
      return 0;
    case ScalarType.INT64:
    case ScalarType.UINT64:
    case ScalarType.SFIXED64:
    case ScalarType.FIXED64:
    case ScalarType.SINT64:
      return longAsString ? "0" : protoInt64.zero;
    case ScalarType.BYTES:
      return new Uint8Array(0);
    default:
      return 0;
  }
}
function isScalarZeroValue(type, value) {
  switch (type) {
    case ScalarType.BOOL:
      return value === false;
    case ScalarType.STRING:
      return value === "";
    case ScalarType.BYTES:
      return value instanceof Uint8Array && !value.byteLength;
    default:
      return value == 0;
  }
}
var init_scalar = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/reflect/scalar.js"() {
    init_proto_int64();
    init_descriptors();
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/reflect/unsafe.js
function unsafeOneofCase(target, oneof) {
  const c = target[oneof.localName].case;
  if (c === void 0) {
    return c;
  }
  return oneof.fields.find((f) => f.localName === c);
}
function unsafeIsSet(target, field) {
  const name = field.localName;
  if (field.oneof) {
    return target[field.oneof.localName].case === name;
  }
  if (field.presence != IMPLICIT) {
    return target[name] !== void 0 && Object.prototype.hasOwnProperty.call(target, name);
  }
  switch (field.fieldKind) {
    case "list":
      return target[name].length > 0;
    case "map":
      return Object.keys(target[name]).length > 0;
    case "scalar":
      return !isScalarZeroValue(field.scalar, target[name]);
    case "enum":
      return target[name] !== field.enum.values[0].number;
  }
  throw new Error("message field with implicit presence");
}
function unsafeIsSetExplicit(target, localName) {
  return Object.prototype.hasOwnProperty.call(target, localName) && target[localName] !== void 0;
}
function unsafeGet(target, field) {
  if (field.oneof) {
    const oneof = target[field.oneof.localName];
    if (oneof.case === field.localName) {
      return oneof.value;
    }
    return void 0;
  }
  return target[field.localName];
}
function unsafeSet(target, field, value) {
  if (field.oneof) {
    target[field.oneof.localName] = {
      case: field.localName,
      value
    };
  } else {
    target[field.localName] = value;
  }
}
function unsafeClear(target, field) {
  const name = field.localName;
  if (field.oneof) {
    const oneofLocalName = field.oneof.localName;
    if (target[oneofLocalName].case === name) {
      target[oneofLocalName] = { case: void 0 };
    }
  } else if (field.presence != IMPLICIT) {
    delete target[name];
  } else {
    switch (field.fieldKind) {
      case "map":
        target[name] = {};
        break;
      case "list":
        target[name] = [];
        break;
      case "enum":
        target[name] = field.enum.values[0].number;
        break;
      case "scalar":
        target[name] = scalarZeroValue(field.scalar, field.longAsString);
        break;
    }
  }
}
var IMPLICIT, unsafeLocal;
var init_unsafe = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/reflect/unsafe.js"() {
    init_scalar();
    IMPLICIT = 2;
    unsafeLocal = /* @__PURE__ */ Symbol.for("reflect unsafe local");
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/reflect/guard.js
function isObject(arg) {
  return arg !== null && typeof arg == "object" && !Array.isArray(arg);
}
function isReflectList(arg, field) {
  var _a, _b, _c, _d;
  if (isObject(arg) && unsafeLocal in arg && "add" in arg && "field" in arg && typeof arg.field == "function") {
    if (field !== void 0) {
      const a = field;
      const b = arg.field();
      return a.listKind == b.listKind && a.scalar === b.scalar && ((_a = a.message) === null || _a === void 0 ? void 0 : _a.typeName) === ((_b = b.message) === null || _b === void 0 ? void 0 : _b.typeName) && ((_c = a.enum) === null || _c === void 0 ? void 0 : _c.typeName) === ((_d = b.enum) === null || _d === void 0 ? void 0 : _d.typeName);
    }
    return true;
  }
  return false;
}
function isReflectMap(arg, field) {
  var _a, _b, _c, _d;
  if (isObject(arg) && unsafeLocal in arg && "has" in arg && "field" in arg && typeof arg.field == "function") {
    if (field !== void 0) {
      const a = field, b = arg.field();
      return a.mapKey === b.mapKey && a.mapKind == b.mapKind && a.scalar === b.scalar && ((_a = a.message) === null || _a === void 0 ? void 0 : _a.typeName) === ((_b = b.message) === null || _b === void 0 ? void 0 : _b.typeName) && ((_c = a.enum) === null || _c === void 0 ? void 0 : _c.typeName) === ((_d = b.enum) === null || _d === void 0 ? void 0 : _d.typeName);
    }
    return true;
  }
  return false;
}
function isReflectMessage(arg, messageDesc2) {
  return isObject(arg) && unsafeLocal in arg && "desc" in arg && isObject(arg.desc) && arg.desc.kind === "message" && (messageDesc2 === void 0 || arg.desc.typeName == messageDesc2.typeName);
}
var init_guard = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/reflect/guard.js"() {
    init_unsafe();
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/wkt/wrappers.js
function isWrapper(arg) {
  return isWrapperTypeName(arg.$typeName);
}
function isWrapperDesc(messageDesc2) {
  const f = messageDesc2.fields[0];
  return isWrapperTypeName(messageDesc2.typeName) && f !== void 0 && f.fieldKind == "scalar" && f.name == "value" && f.number == 1;
}
function isWrapperTypeName(name) {
  return name.startsWith("google.protobuf.") && [
    "DoubleValue",
    "FloatValue",
    "Int64Value",
    "UInt64Value",
    "Int32Value",
    "UInt32Value",
    "BoolValue",
    "StringValue",
    "BytesValue"
  ].includes(name.substring(16));
}
var init_wrappers = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/wkt/wrappers.js"() {
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/create.js
function create(schema, init) {
  if (isMessage(init, schema)) {
    return init;
  }
  const message = createZeroMessage(schema);
  if (init !== void 0) {
    initMessage(schema, message, init);
  }
  return message;
}
function initMessage(messageDesc2, message, init) {
  for (const member of messageDesc2.members) {
    let value = init[member.localName];
    if (value == null) {
      continue;
    }
    let field;
    if (member.kind == "oneof") {
      const oneofField = unsafeOneofCase(init, member);
      if (!oneofField) {
        continue;
      }
      field = oneofField;
      value = unsafeGet(init, oneofField);
    } else {
      field = member;
    }
    switch (field.fieldKind) {
      case "message":
        value = toMessage(field, value);
        break;
      case "scalar":
        value = initScalar(field, value);
        break;
      case "list":
        value = initList(field, value);
        break;
      case "map":
        value = initMap(field, value);
        break;
    }
    unsafeSet(message, field, value);
  }
  return message;
}
function initScalar(field, value) {
  if (field.scalar == ScalarType.BYTES) {
    return toU8Arr(value);
  }
  return value;
}
function initMap(field, value) {
  if (isObject(value)) {
    if (field.scalar == ScalarType.BYTES) {
      return convertObjectValues(value, toU8Arr);
    }
    if (field.mapKind == "message") {
      return convertObjectValues(value, (val) => toMessage(field, val));
    }
  }
  return value;
}
function initList(field, value) {
  if (Array.isArray(value)) {
    if (field.scalar == ScalarType.BYTES) {
      return value.map(toU8Arr);
    }
    if (field.listKind == "message") {
      return value.map((item) => toMessage(field, item));
    }
  }
  return value;
}
function toMessage(field, value) {
  if (field.fieldKind == "message" && !field.oneof && isWrapperDesc(field.message)) {
    return initScalar(field.message.fields[0], value);
  }
  if (isObject(value)) {
    if (field.message.typeName == "google.protobuf.Struct" && field.parent.typeName !== "google.protobuf.Value") {
      return value;
    }
    if (!isMessage(value, field.message)) {
      return create(field.message, value);
    }
  }
  return value;
}
function toU8Arr(value) {
  return Array.isArray(value) ? new Uint8Array(value) : value;
}
function convertObjectValues(obj, fn) {
  const ret = {};
  for (const entry of Object.entries(obj)) {
    ret[entry[0]] = fn(entry[1]);
  }
  return ret;
}
function createZeroMessage(desc) {
  let msg;
  if (!needsPrototypeChain(desc)) {
    msg = {
      $typeName: desc.typeName
    };
    for (const member of desc.members) {
      if (member.kind == "oneof" || member.presence == IMPLICIT2) {
        msg[member.localName] = createZeroField(member);
      }
    }
  } else {
    const cached = messagePrototypes.get(desc);
    let prototype;
    let members;
    if (cached) {
      ({ prototype, members } = cached);
    } else {
      prototype = {};
      members = /* @__PURE__ */ new Set();
      for (const member of desc.members) {
        if (member.kind == "oneof") {
          continue;
        }
        if (member.fieldKind != "scalar" && member.fieldKind != "enum") {
          continue;
        }
        if (member.presence == IMPLICIT2) {
          continue;
        }
        members.add(member);
        prototype[member.localName] = createZeroField(member);
      }
      messagePrototypes.set(desc, { prototype, members });
    }
    msg = Object.create(prototype);
    msg.$typeName = desc.typeName;
    for (const member of desc.members) {
      if (members.has(member)) {
        continue;
      }
      if (member.kind == "field") {
        if (member.fieldKind == "message") {
          continue;
        }
        if (member.fieldKind == "scalar" || member.fieldKind == "enum") {
          if (member.presence != IMPLICIT2) {
            continue;
          }
        }
      }
      msg[member.localName] = createZeroField(member);
    }
  }
  return msg;
}
function needsPrototypeChain(desc) {
  switch (desc.file.edition) {
    case EDITION_PROTO3:
      return false;
    case EDITION_PROTO2:
      return true;
    default:
      return desc.fields.some((f) => f.presence != IMPLICIT2 && f.fieldKind != "message" && !f.oneof);
  }
}
function createZeroField(field) {
  if (field.kind == "oneof") {
    return { case: void 0 };
  }
  if (field.fieldKind == "list") {
    return [];
  }
  if (field.fieldKind == "map") {
    return {};
  }
  if (field.fieldKind == "message") {
    return tokenZeroMessageField;
  }
  const defaultValue = field.getDefaultValue();
  if (defaultValue !== void 0) {
    return field.fieldKind == "scalar" && field.longAsString ? defaultValue.toString() : defaultValue;
  }
  return field.fieldKind == "scalar" ? scalarZeroValue(field.scalar, field.longAsString) : field.enum.values[0].number;
}
var EDITION_PROTO3, EDITION_PROTO2, IMPLICIT2, tokenZeroMessageField, messagePrototypes;
var init_create = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/create.js"() {
    init_is_message();
    init_descriptors();
    init_scalar();
    init_guard();
    init_unsafe();
    init_wrappers();
    EDITION_PROTO3 = 999;
    EDITION_PROTO2 = 998;
    IMPLICIT2 = 2;
    tokenZeroMessageField = /* @__PURE__ */ Symbol();
    messagePrototypes = /* @__PURE__ */ new WeakMap();
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/reflect/error.js
var FieldError;
var init_error = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/reflect/error.js"() {
    FieldError = class extends Error {
      constructor(fieldOrOneof, message, name = "FieldValueInvalidError") {
        super(message);
        this.name = name;
        this.field = () => fieldOrOneof;
      }
    };
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/wire/text-encoding.js
function getTextEncoding() {
  if (globalThis[symbol] == void 0) {
    const te = new globalThis.TextEncoder();
    const td = new globalThis.TextDecoder();
    globalThis[symbol] = {
      encodeUtf8(text) {
        return te.encode(text);
      },
      decodeUtf8(bytes2) {
        return td.decode(bytes2);
      },
      checkUtf8(text) {
        try {
          encodeURIComponent(text);
          return true;
        } catch (_) {
          return false;
        }
      }
    };
  }
  return globalThis[symbol];
}
var symbol;
var init_text_encoding = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/wire/text-encoding.js"() {
    symbol = /* @__PURE__ */ Symbol.for("@bufbuild/protobuf/text-encoding");
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/wire/binary-encoding.js
function assertInt32(arg) {
  if (typeof arg == "string") {
    arg = Number(arg);
  } else if (typeof arg != "number") {
    throw new Error("invalid int32: " + typeof arg);
  }
  if (!Number.isInteger(arg) || arg > INT32_MAX || arg < INT32_MIN)
    throw new Error("invalid int32: " + arg);
}
function assertUInt32(arg) {
  if (typeof arg == "string") {
    arg = Number(arg);
  } else if (typeof arg != "number") {
    throw new Error("invalid uint32: " + typeof arg);
  }
  if (!Number.isInteger(arg) || arg > UINT32_MAX || arg < 0)
    throw new Error("invalid uint32: " + arg);
}
function assertFloat32(arg) {
  if (typeof arg == "string") {
    const o = arg;
    arg = Number(arg);
    if (Number.isNaN(arg) && o !== "NaN") {
      throw new Error("invalid float32: " + o);
    }
  } else if (typeof arg != "number") {
    throw new Error("invalid float32: " + typeof arg);
  }
  if (Number.isFinite(arg) && (arg > FLOAT32_MAX || arg < FLOAT32_MIN))
    throw new Error("invalid float32: " + arg);
}
var WireType, FLOAT32_MAX, FLOAT32_MIN, UINT32_MAX, INT32_MAX, INT32_MIN, BinaryWriter, BinaryReader;
var init_binary_encoding = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/wire/binary-encoding.js"() {
    init_varint();
    init_proto_int64();
    init_text_encoding();
    (function(WireType2) {
      WireType2[WireType2["Varint"] = 0] = "Varint";
      WireType2[WireType2["Bit64"] = 1] = "Bit64";
      WireType2[WireType2["LengthDelimited"] = 2] = "LengthDelimited";
      WireType2[WireType2["StartGroup"] = 3] = "StartGroup";
      WireType2[WireType2["EndGroup"] = 4] = "EndGroup";
      WireType2[WireType2["Bit32"] = 5] = "Bit32";
    })(WireType || (WireType = {}));
    FLOAT32_MAX = 34028234663852886e22;
    FLOAT32_MIN = -34028234663852886e22;
    UINT32_MAX = 4294967295;
    INT32_MAX = 2147483647;
    INT32_MIN = -2147483648;
    BinaryWriter = class {
      constructor(encodeUtf8 = getTextEncoding().encodeUtf8) {
        this.encodeUtf8 = encodeUtf8;
        this.stack = [];
        this.chunks = [];
        this.buf = [];
      }
      /**
       * Return all bytes written and reset this writer.
       */
      finish() {
        if (this.buf.length) {
          this.chunks.push(new Uint8Array(this.buf));
          this.buf = [];
        }
        let len = 0;
        for (let i = 0; i < this.chunks.length; i++)
          len += this.chunks[i].length;
        let bytes2 = new Uint8Array(len);
        let offset = 0;
        for (let i = 0; i < this.chunks.length; i++) {
          bytes2.set(this.chunks[i], offset);
          offset += this.chunks[i].length;
        }
        this.chunks = [];
        return bytes2;
      }
      /**
       * Start a new fork for length-delimited data like a message
       * or a packed repeated field.
       *
       * Must be joined later with `join()`.
       */
      fork() {
        this.stack.push({ chunks: this.chunks, buf: this.buf });
        this.chunks = [];
        this.buf = [];
        return this;
      }
      /**
       * Join the last fork. Write its length and bytes, then
       * return to the previous state.
       */
      join() {
        let chunk = this.finish();
        let prev = this.stack.pop();
        if (!prev)
          throw new Error("invalid state, fork stack empty");
        this.chunks = prev.chunks;
        this.buf = prev.buf;
        this.uint32(chunk.byteLength);
        return this.raw(chunk);
      }
      /**
       * Writes a tag (field number and wire type).
       *
       * Equivalent to `uint32( (fieldNo << 3 | type) >>> 0 )`.
       *
       * Generated code should compute the tag ahead of time and call `uint32()`.
       */
      tag(fieldNo, type) {
        return this.uint32((fieldNo << 3 | type) >>> 0);
      }
      /**
       * Write a chunk of raw bytes.
       */
      raw(chunk) {
        if (this.buf.length) {
          this.chunks.push(new Uint8Array(this.buf));
          this.buf = [];
        }
        this.chunks.push(chunk);
        return this;
      }
      /**
       * Write a `uint32` value, an unsigned 32 bit varint.
       */
      uint32(value) {
        assertUInt32(value);
        while (value > 127) {
          this.buf.push(value & 127 | 128);
          value = value >>> 7;
        }
        this.buf.push(value);
        return this;
      }
      /**
       * Write a `int32` value, a signed 32 bit varint.
       */
      int32(value) {
        assertInt32(value);
        varint32write(value, this.buf);
        return this;
      }
      /**
       * Write a `bool` value, a variant.
       */
      bool(value) {
        this.buf.push(value ? 1 : 0);
        return this;
      }
      /**
       * Write a `bytes` value, length-delimited arbitrary data.
       */
      bytes(value) {
        this.uint32(value.byteLength);
        return this.raw(value);
      }
      /**
       * Write a `string` value, length-delimited data converted to UTF-8 text.
       */
      string(value) {
        let chunk = this.encodeUtf8(value);
        this.uint32(chunk.byteLength);
        return this.raw(chunk);
      }
      /**
       * Write a `float` value, 32-bit floating point number.
       */
      float(value) {
        assertFloat32(value);
        let chunk = new Uint8Array(4);
        new DataView(chunk.buffer).setFloat32(0, value, true);
        return this.raw(chunk);
      }
      /**
       * Write a `double` value, a 64-bit floating point number.
       */
      double(value) {
        let chunk = new Uint8Array(8);
        new DataView(chunk.buffer).setFloat64(0, value, true);
        return this.raw(chunk);
      }
      /**
       * Write a `fixed32` value, an unsigned, fixed-length 32-bit integer.
       */
      fixed32(value) {
        assertUInt32(value);
        let chunk = new Uint8Array(4);
        new DataView(chunk.buffer).setUint32(0, value, true);
        return this.raw(chunk);
      }
      /**
       * Write a `sfixed32` value, a signed, fixed-length 32-bit integer.
       */
      sfixed32(value) {
        assertInt32(value);
        let chunk = new Uint8Array(4);
        new DataView(chunk.buffer).setInt32(0, value, true);
        return this.raw(chunk);
      }
      /**
       * Write a `sint32` value, a signed, zigzag-encoded 32-bit varint.
       */
      sint32(value) {
        assertInt32(value);
        value = (value << 1 ^ value >> 31) >>> 0;
        varint32write(value, this.buf);
        return this;
      }
      /**
       * Write a `fixed64` value, a signed, fixed-length 64-bit integer.
       */
      sfixed64(value) {
        let chunk = new Uint8Array(8), view = new DataView(chunk.buffer), tc = protoInt64.enc(value);
        view.setInt32(0, tc.lo, true);
        view.setInt32(4, tc.hi, true);
        return this.raw(chunk);
      }
      /**
       * Write a `fixed64` value, an unsigned, fixed-length 64 bit integer.
       */
      fixed64(value) {
        let chunk = new Uint8Array(8), view = new DataView(chunk.buffer), tc = protoInt64.uEnc(value);
        view.setInt32(0, tc.lo, true);
        view.setInt32(4, tc.hi, true);
        return this.raw(chunk);
      }
      /**
       * Write a `int64` value, a signed 64-bit varint.
       */
      int64(value) {
        let tc = protoInt64.enc(value);
        varint64write(tc.lo, tc.hi, this.buf);
        return this;
      }
      /**
       * Write a `sint64` value, a signed, zig-zag-encoded 64-bit varint.
       */
      sint64(value) {
        const tc = protoInt64.enc(value), sign = tc.hi >> 31, lo = tc.lo << 1 ^ sign, hi = (tc.hi << 1 | tc.lo >>> 31) ^ sign;
        varint64write(lo, hi, this.buf);
        return this;
      }
      /**
       * Write a `uint64` value, an unsigned 64-bit varint.
       */
      uint64(value) {
        const tc = protoInt64.uEnc(value);
        varint64write(tc.lo, tc.hi, this.buf);
        return this;
      }
    };
    BinaryReader = class {
      constructor(buf, decodeUtf8 = getTextEncoding().decodeUtf8) {
        this.decodeUtf8 = decodeUtf8;
        this.varint64 = varint64read;
        this.uint32 = varint32read;
        this.buf = buf;
        this.len = buf.length;
        this.pos = 0;
        this.view = new DataView(buf.buffer, buf.byteOffset, buf.byteLength);
      }
      /**
       * Reads a tag - field number and wire type.
       */
      tag() {
        let tag = this.uint32(), fieldNo = tag >>> 3, wireType = tag & 7;
        if (fieldNo <= 0 || wireType < 0 || wireType > 5)
          throw new Error("illegal tag: field no " + fieldNo + " wire type " + wireType);
        return [fieldNo, wireType];
      }
      /**
       * Skip one element and return the skipped data.
       *
       * When skipping StartGroup, provide the tags field number to check for
       * matching field number in the EndGroup tag.
       */
      skip(wireType, fieldNo) {
        let start = this.pos;
        switch (wireType) {
          case WireType.Varint:
            while (this.buf[this.pos++] & 128) {
            }
            break;
          // @ts-ignore TS7029: Fallthrough case in switch -- ignore instead of expect-error for compiler settings without noFallthroughCasesInSwitch: true
          case WireType.Bit64:
            this.pos += 4;
          case WireType.Bit32:
            this.pos += 4;
            break;
          case WireType.LengthDelimited:
            let len = this.uint32();
            this.pos += len;
            break;
          case WireType.StartGroup:
            for (; ; ) {
              const [fn, wt] = this.tag();
              if (wt === WireType.EndGroup) {
                if (fieldNo !== void 0 && fn !== fieldNo) {
                  throw new Error("invalid end group tag");
                }
                break;
              }
              this.skip(wt, fn);
            }
            break;
          default:
            throw new Error("cant skip wire type " + wireType);
        }
        this.assertBounds();
        return this.buf.subarray(start, this.pos);
      }
      /**
       * Throws error if position in byte array is out of range.
       */
      assertBounds() {
        if (this.pos > this.len)
          throw new RangeError("premature EOF");
      }
      /**
       * Read a `int32` field, a signed 32 bit varint.
       */
      int32() {
        return this.uint32() | 0;
      }
      /**
       * Read a `sint32` field, a signed, zigzag-encoded 32-bit varint.
       */
      sint32() {
        let zze = this.uint32();
        return zze >>> 1 ^ -(zze & 1);
      }
      /**
       * Read a `int64` field, a signed 64-bit varint.
       */
      int64() {
        return protoInt64.dec(...this.varint64());
      }
      /**
       * Read a `uint64` field, an unsigned 64-bit varint.
       */
      uint64() {
        return protoInt64.uDec(...this.varint64());
      }
      /**
       * Read a `sint64` field, a signed, zig-zag-encoded 64-bit varint.
       */
      sint64() {
        let [lo, hi] = this.varint64();
        let s = -(lo & 1);
        lo = (lo >>> 1 | (hi & 1) << 31) ^ s;
        hi = hi >>> 1 ^ s;
        return protoInt64.dec(lo, hi);
      }
      /**
       * Read a `bool` field, a variant.
       */
      bool() {
        let [lo, hi] = this.varint64();
        return lo !== 0 || hi !== 0;
      }
      /**
       * Read a `fixed32` field, an unsigned, fixed-length 32-bit integer.
       */
      fixed32() {
        return this.view.getUint32((this.pos += 4) - 4, true);
      }
      /**
       * Read a `sfixed32` field, a signed, fixed-length 32-bit integer.
       */
      sfixed32() {
        return this.view.getInt32((this.pos += 4) - 4, true);
      }
      /**
       * Read a `fixed64` field, an unsigned, fixed-length 64 bit integer.
       */
      fixed64() {
        return protoInt64.uDec(this.sfixed32(), this.sfixed32());
      }
      /**
       * Read a `fixed64` field, a signed, fixed-length 64-bit integer.
       */
      sfixed64() {
        return protoInt64.dec(this.sfixed32(), this.sfixed32());
      }
      /**
       * Read a `float` field, 32-bit floating point number.
       */
      float() {
        return this.view.getFloat32((this.pos += 4) - 4, true);
      }
      /**
       * Read a `double` field, a 64-bit floating point number.
       */
      double() {
        return this.view.getFloat64((this.pos += 8) - 8, true);
      }
      /**
       * Read a `bytes` field, length-delimited arbitrary data.
       */
      bytes() {
        let len = this.uint32(), start = this.pos;
        this.pos += len;
        this.assertBounds();
        return this.buf.subarray(start, start + len);
      }
      /**
       * Read a `string` field, length-delimited data converted to UTF-8 text.
       */
      string() {
        return this.decodeUtf8(this.bytes());
      }
    };
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/reflect/reflect-check.js
function checkField(field, value) {
  const check = field.fieldKind == "list" ? isReflectList(value, field) : field.fieldKind == "map" ? isReflectMap(value, field) : checkSingular(field, value);
  if (check === true) {
    return void 0;
  }
  let reason;
  switch (field.fieldKind) {
    case "list":
      reason = `expected ${formatReflectList(field)}, got ${formatVal(value)}`;
      break;
    case "map":
      reason = `expected ${formatReflectMap(field)}, got ${formatVal(value)}`;
      break;
    default: {
      reason = reasonSingular(field, value, check);
    }
  }
  return new FieldError(field, reason);
}
function checkListItem(field, index, value) {
  const check = checkSingular(field, value);
  if (check !== true) {
    return new FieldError(field, `list item #${index + 1}: ${reasonSingular(field, value, check)}`);
  }
  return void 0;
}
function checkMapEntry(field, key, value) {
  const checkKey = checkScalarValue(key, field.mapKey);
  if (checkKey !== true) {
    return new FieldError(field, `invalid map key: ${reasonSingular({ scalar: field.mapKey }, key, checkKey)}`);
  }
  const checkVal = checkSingular(field, value);
  if (checkVal !== true) {
    return new FieldError(field, `map entry ${formatVal(key)}: ${reasonSingular(field, value, checkVal)}`);
  }
  return void 0;
}
function checkSingular(field, value) {
  if (field.scalar !== void 0) {
    return checkScalarValue(value, field.scalar);
  }
  if (field.enum !== void 0) {
    if (field.enum.open) {
      return Number.isInteger(value);
    }
    return field.enum.values.some((v) => v.number === value);
  }
  return isReflectMessage(value, field.message);
}
function checkScalarValue(value, scalar) {
  switch (scalar) {
    case ScalarType.DOUBLE:
      return typeof value == "number";
    case ScalarType.FLOAT:
      if (typeof value != "number") {
        return false;
      }
      if (Number.isNaN(value) || !Number.isFinite(value)) {
        return true;
      }
      if (value > FLOAT32_MAX || value < FLOAT32_MIN) {
        return `${value.toFixed()} out of range`;
      }
      return true;
    case ScalarType.INT32:
    case ScalarType.SFIXED32:
    case ScalarType.SINT32:
      if (typeof value !== "number" || !Number.isInteger(value)) {
        return false;
      }
      if (value > INT32_MAX || value < INT32_MIN) {
        return `${value.toFixed()} out of range`;
      }
      return true;
    case ScalarType.FIXED32:
    case ScalarType.UINT32:
      if (typeof value !== "number" || !Number.isInteger(value)) {
        return false;
      }
      if (value > UINT32_MAX || value < 0) {
        return `${value.toFixed()} out of range`;
      }
      return true;
    case ScalarType.BOOL:
      return typeof value == "boolean";
    case ScalarType.STRING:
      if (typeof value != "string") {
        return false;
      }
      return getTextEncoding().checkUtf8(value) || "invalid UTF8";
    case ScalarType.BYTES:
      return value instanceof Uint8Array;
    case ScalarType.INT64:
    case ScalarType.SFIXED64:
    case ScalarType.SINT64:
      if (typeof value == "bigint" || typeof value == "number" || typeof value == "string" && value.length > 0) {
        try {
          protoInt64.parse(value);
          return true;
        } catch (_) {
          return `${value} out of range`;
        }
      }
      return false;
    case ScalarType.FIXED64:
    case ScalarType.UINT64:
      if (typeof value == "bigint" || typeof value == "number" || typeof value == "string" && value.length > 0) {
        try {
          protoInt64.uParse(value);
          return true;
        } catch (_) {
          return `${value} out of range`;
        }
      }
      return false;
  }
}
function reasonSingular(field, val, details) {
  details = typeof details == "string" ? `: ${details}` : `, got ${formatVal(val)}`;
  if (field.scalar !== void 0) {
    return `expected ${scalarTypeDescription(field.scalar)}` + details;
  }
  if (field.enum !== void 0) {
    return `expected ${field.enum.toString()}` + details;
  }
  return `expected ${formatReflectMessage(field.message)}` + details;
}
function formatVal(val) {
  switch (typeof val) {
    case "object":
      if (val === null) {
        return "null";
      }
      if (val instanceof Uint8Array) {
        return `Uint8Array(${val.length})`;
      }
      if (Array.isArray(val)) {
        return `Array(${val.length})`;
      }
      if (isReflectList(val)) {
        return formatReflectList(val.field());
      }
      if (isReflectMap(val)) {
        return formatReflectMap(val.field());
      }
      if (isReflectMessage(val)) {
        return formatReflectMessage(val.desc);
      }
      if (isMessage(val)) {
        return `message ${val.$typeName}`;
      }
      return "object";
    case "string":
      return val.length > 30 ? "string" : `"${val.split('"').join('\\"')}"`;
    case "boolean":
      return String(val);
    case "number":
      return String(val);
    case "bigint":
      return String(val) + "n";
    default:
      return typeof val;
  }
}
function formatReflectMessage(desc) {
  return `ReflectMessage (${desc.typeName})`;
}
function formatReflectList(field) {
  switch (field.listKind) {
    case "message":
      return `ReflectList (${field.message.toString()})`;
    case "enum":
      return `ReflectList (${field.enum.toString()})`;
    case "scalar":
      return `ReflectList (${ScalarType[field.scalar]})`;
  }
}
function formatReflectMap(field) {
  switch (field.mapKind) {
    case "message":
      return `ReflectMap (${ScalarType[field.mapKey]}, ${field.message.toString()})`;
    case "enum":
      return `ReflectMap (${ScalarType[field.mapKey]}, ${field.enum.toString()})`;
    case "scalar":
      return `ReflectMap (${ScalarType[field.mapKey]}, ${ScalarType[field.scalar]})`;
  }
}
function scalarTypeDescription(scalar) {
  switch (scalar) {
    case ScalarType.STRING:
      return "string";
    case ScalarType.BOOL:
      return "boolean";
    case ScalarType.INT64:
    case ScalarType.SINT64:
    case ScalarType.SFIXED64:
      return "bigint (int64)";
    case ScalarType.UINT64:
    case ScalarType.FIXED64:
      return "bigint (uint64)";
    case ScalarType.BYTES:
      return "Uint8Array";
    case ScalarType.DOUBLE:
      return "number (float64)";
    case ScalarType.FLOAT:
      return "number (float32)";
    case ScalarType.FIXED32:
    case ScalarType.UINT32:
      return "number (uint32)";
    case ScalarType.INT32:
    case ScalarType.SFIXED32:
    case ScalarType.SINT32:
      return "number (int32)";
  }
}
var init_reflect_check = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/reflect/reflect-check.js"() {
    init_descriptors();
    init_is_message();
    init_error();
    init_guard();
    init_binary_encoding();
    init_text_encoding();
    init_proto_int64();
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/reflect/reflect.js
function reflect(messageDesc2, message, check = true) {
  return new ReflectMessageImpl(messageDesc2, message, check);
}
function assertOwn(owner, member) {
  if (member.parent.typeName !== owner.$typeName) {
    throw new FieldError(member, `cannot use ${member.toString()} with message ${owner.$typeName}`, "ForeignFieldError");
  }
}
function messageToLocal(field, value) {
  if (!isReflectMessage(value)) {
    return value;
  }
  if (isWrapper(value.message) && !field.oneof && field.fieldKind == "message") {
    return value.message.value;
  }
  if (value.desc.typeName == "google.protobuf.Struct" && field.parent.typeName != "google.protobuf.Value") {
    return wktStructToLocal(value.message);
  }
  return value.message;
}
function messageToReflect(field, value, check) {
  if (value !== void 0) {
    if (isWrapperDesc(field.message) && !field.oneof && field.fieldKind == "message") {
      value = {
        $typeName: field.message.typeName,
        value: longToReflect(field.message.fields[0], value)
      };
    } else if (field.message.typeName == "google.protobuf.Struct" && field.parent.typeName != "google.protobuf.Value" && isObject(value)) {
      value = wktStructToReflect(value);
    }
  }
  return new ReflectMessageImpl(field.message, value, check);
}
function listItemToLocal(field, value) {
  if (field.listKind == "message") {
    return messageToLocal(field, value);
  }
  return longToLocal(field, value);
}
function listItemToReflect(field, value, check) {
  if (field.listKind == "message") {
    return messageToReflect(field, value, check);
  }
  return longToReflect(field, value);
}
function mapValueToLocal(field, value) {
  if (field.mapKind == "message") {
    return messageToLocal(field, value);
  }
  return longToLocal(field, value);
}
function mapValueToReflect(field, value, check) {
  if (field.mapKind == "message") {
    return messageToReflect(field, value, check);
  }
  return value;
}
function mapKeyToLocal(key) {
  return typeof key == "string" || typeof key == "number" ? key : String(key);
}
function mapKeyToReflect(key, type) {
  switch (type) {
    case ScalarType.STRING:
      return key;
    case ScalarType.INT32:
    case ScalarType.FIXED32:
    case ScalarType.UINT32:
    case ScalarType.SFIXED32:
    case ScalarType.SINT32: {
      const n = Number.parseInt(key);
      if (Number.isFinite(n)) {
        return n;
      }
      break;
    }
    case ScalarType.BOOL:
      switch (key) {
        case "true":
          return true;
        case "false":
          return false;
      }
      break;
    case ScalarType.UINT64:
    case ScalarType.FIXED64:
      try {
        return protoInt64.uParse(key);
      } catch (_a) {
      }
      break;
    default:
      try {
        return protoInt64.parse(key);
      } catch (_b) {
      }
      break;
  }
  return key;
}
function longToReflect(field, value) {
  switch (field.scalar) {
    case ScalarType.INT64:
    case ScalarType.SFIXED64:
    case ScalarType.SINT64:
      if ("longAsString" in field && field.longAsString && typeof value == "string") {
        value = protoInt64.parse(value);
      }
      break;
    case ScalarType.FIXED64:
    case ScalarType.UINT64:
      if ("longAsString" in field && field.longAsString && typeof value == "string") {
        value = protoInt64.uParse(value);
      }
      break;
  }
  return value;
}
function longToLocal(field, value) {
  switch (field.scalar) {
    case ScalarType.INT64:
    case ScalarType.SFIXED64:
    case ScalarType.SINT64:
      if ("longAsString" in field && field.longAsString) {
        value = String(value);
      } else if (typeof value == "string" || typeof value == "number") {
        value = protoInt64.parse(value);
      }
      break;
    case ScalarType.FIXED64:
    case ScalarType.UINT64:
      if ("longAsString" in field && field.longAsString) {
        value = String(value);
      } else if (typeof value == "string" || typeof value == "number") {
        value = protoInt64.uParse(value);
      }
      break;
  }
  return value;
}
function wktStructToReflect(json) {
  const struct = {
    $typeName: "google.protobuf.Struct",
    fields: {}
  };
  if (isObject(json)) {
    for (const [k, v] of Object.entries(json)) {
      struct.fields[k] = wktValueToReflect(v);
    }
  }
  return struct;
}
function wktStructToLocal(val) {
  const json = {};
  for (const [k, v] of Object.entries(val.fields)) {
    json[k] = wktValueToLocal(v);
  }
  return json;
}
function wktValueToLocal(val) {
  switch (val.kind.case) {
    case "structValue":
      return wktStructToLocal(val.kind.value);
    case "listValue":
      return val.kind.value.values.map(wktValueToLocal);
    case "nullValue":
    case void 0:
      return null;
    default:
      return val.kind.value;
  }
}
function wktValueToReflect(json) {
  const value = {
    $typeName: "google.protobuf.Value",
    kind: { case: void 0 }
  };
  switch (typeof json) {
    case "number":
      value.kind = { case: "numberValue", value: json };
      break;
    case "string":
      value.kind = { case: "stringValue", value: json };
      break;
    case "boolean":
      value.kind = { case: "boolValue", value: json };
      break;
    case "object":
      if (json === null) {
        const nullValue = 0;
        value.kind = { case: "nullValue", value: nullValue };
      } else if (Array.isArray(json)) {
        const listValue = {
          $typeName: "google.protobuf.ListValue",
          values: []
        };
        if (Array.isArray(json)) {
          for (const e of json) {
            listValue.values.push(wktValueToReflect(e));
          }
        }
        value.kind = {
          case: "listValue",
          value: listValue
        };
      } else {
        value.kind = {
          case: "structValue",
          value: wktStructToReflect(json)
        };
      }
      break;
  }
  return value;
}
var messageSortedFields, ReflectMessageImpl, ReflectListImpl, ReflectMapImpl;
var init_reflect = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/reflect/reflect.js"() {
    init_descriptors();
    init_reflect_check();
    init_error();
    init_unsafe();
    init_create();
    init_wrappers();
    init_scalar();
    init_proto_int64();
    init_guard();
    messageSortedFields = /* @__PURE__ */ new WeakMap();
    ReflectMessageImpl = class {
      get sortedFields() {
        const cached = messageSortedFields.get(this.desc);
        if (cached) {
          return cached;
        }
        const sortedFields = this.desc.fields.concat().sort((a, b) => a.number - b.number);
        messageSortedFields.set(this.desc, sortedFields);
        return sortedFields;
      }
      constructor(messageDesc2, message, check = true) {
        this.lists = /* @__PURE__ */ new Map();
        this.maps = /* @__PURE__ */ new Map();
        this.check = check;
        this.desc = messageDesc2;
        this.message = this[unsafeLocal] = message !== null && message !== void 0 ? message : create(messageDesc2);
        this.fields = messageDesc2.fields;
        this.oneofs = messageDesc2.oneofs;
        this.members = messageDesc2.members;
      }
      findNumber(number) {
        if (!this._fieldsByNumber) {
          this._fieldsByNumber = new Map(this.desc.fields.map((f) => [f.number, f]));
        }
        return this._fieldsByNumber.get(number);
      }
      oneofCase(oneof) {
        assertOwn(this.message, oneof);
        return unsafeOneofCase(this.message, oneof);
      }
      isSet(field) {
        assertOwn(this.message, field);
        return unsafeIsSet(this.message, field);
      }
      clear(field) {
        assertOwn(this.message, field);
        unsafeClear(this.message, field);
      }
      get(field) {
        assertOwn(this.message, field);
        const value = unsafeGet(this.message, field);
        switch (field.fieldKind) {
          case "list":
            let list = this.lists.get(field);
            if (!list || list[unsafeLocal] !== value) {
              this.lists.set(
                field,
                // biome-ignore lint/suspicious/noAssignInExpressions: no
                list = new ReflectListImpl(field, value, this.check)
              );
            }
            return list;
          case "map":
            let map = this.maps.get(field);
            if (!map || map[unsafeLocal] !== value) {
              this.maps.set(
                field,
                // biome-ignore lint/suspicious/noAssignInExpressions: no
                map = new ReflectMapImpl(field, value, this.check)
              );
            }
            return map;
          case "message":
            return messageToReflect(field, value, this.check);
          case "scalar":
            return value === void 0 ? scalarZeroValue(field.scalar, false) : longToReflect(field, value);
          case "enum":
            return value !== null && value !== void 0 ? value : field.enum.values[0].number;
        }
      }
      set(field, value) {
        assertOwn(this.message, field);
        if (this.check) {
          const err = checkField(field, value);
          if (err) {
            throw err;
          }
        }
        let local;
        if (field.fieldKind == "message") {
          local = messageToLocal(field, value);
        } else if (isReflectMap(value) || isReflectList(value)) {
          local = value[unsafeLocal];
        } else {
          local = longToLocal(field, value);
        }
        unsafeSet(this.message, field, local);
      }
      getUnknown() {
        return this.message.$unknown;
      }
      setUnknown(value) {
        this.message.$unknown = value;
      }
    };
    ReflectListImpl = class {
      field() {
        return this._field;
      }
      get size() {
        return this._arr.length;
      }
      constructor(field, unsafeInput, check) {
        this._field = field;
        this._arr = this[unsafeLocal] = unsafeInput;
        this.check = check;
      }
      get(index) {
        const item = this._arr[index];
        return item === void 0 ? void 0 : listItemToReflect(this._field, item, this.check);
      }
      set(index, item) {
        if (index < 0 || index >= this._arr.length) {
          throw new FieldError(this._field, `list item #${index + 1}: out of range`);
        }
        if (this.check) {
          const err = checkListItem(this._field, index, item);
          if (err) {
            throw err;
          }
        }
        this._arr[index] = listItemToLocal(this._field, item);
      }
      add(item) {
        if (this.check) {
          const err = checkListItem(this._field, this._arr.length, item);
          if (err) {
            throw err;
          }
        }
        this._arr.push(listItemToLocal(this._field, item));
        return void 0;
      }
      clear() {
        this._arr.splice(0, this._arr.length);
      }
      [Symbol.iterator]() {
        return this.values();
      }
      keys() {
        return this._arr.keys();
      }
      *values() {
        for (const item of this._arr) {
          yield listItemToReflect(this._field, item, this.check);
        }
      }
      *entries() {
        for (let i = 0; i < this._arr.length; i++) {
          yield [i, listItemToReflect(this._field, this._arr[i], this.check)];
        }
      }
    };
    ReflectMapImpl = class {
      constructor(field, unsafeInput, check = true) {
        this.obj = this[unsafeLocal] = unsafeInput !== null && unsafeInput !== void 0 ? unsafeInput : {};
        this.check = check;
        this._field = field;
      }
      field() {
        return this._field;
      }
      set(key, value) {
        if (this.check) {
          const err = checkMapEntry(this._field, key, value);
          if (err) {
            throw err;
          }
        }
        this.obj[mapKeyToLocal(key)] = mapValueToLocal(this._field, value);
        return this;
      }
      delete(key) {
        const k = mapKeyToLocal(key);
        const has = Object.prototype.hasOwnProperty.call(this.obj, k);
        if (has) {
          delete this.obj[k];
        }
        return has;
      }
      clear() {
        for (const key of Object.keys(this.obj)) {
          delete this.obj[key];
        }
      }
      get(key) {
        let val = this.obj[mapKeyToLocal(key)];
        if (val !== void 0) {
          val = mapValueToReflect(this._field, val, this.check);
        }
        return val;
      }
      has(key) {
        return Object.prototype.hasOwnProperty.call(this.obj, mapKeyToLocal(key));
      }
      *keys() {
        for (const objKey of Object.keys(this.obj)) {
          yield mapKeyToReflect(objKey, this._field.mapKey);
        }
      }
      *entries() {
        for (const objEntry of Object.entries(this.obj)) {
          yield [
            mapKeyToReflect(objEntry[0], this._field.mapKey),
            mapValueToReflect(this._field, objEntry[1], this.check)
          ];
        }
      }
      [Symbol.iterator]() {
        return this.entries();
      }
      get size() {
        return Object.keys(this.obj).length;
      }
      *values() {
        for (const val of Object.values(this.obj)) {
          yield mapValueToReflect(this._field, val, this.check);
        }
      }
      forEach(callbackfn, thisArg) {
        for (const mapEntry of this.entries()) {
          callbackfn.call(thisArg, mapEntry[1], mapEntry[0], this);
        }
      }
    };
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/clone.js
var init_clone = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/clone.js"() {
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/wire/base64-encoding.js
function base64Decode(base64Str) {
  const table = getDecodeTable();
  let es = base64Str.length * 3 / 4;
  if (base64Str[base64Str.length - 2] == "=")
    es -= 2;
  else if (base64Str[base64Str.length - 1] == "=")
    es -= 1;
  let bytes2 = new Uint8Array(es), bytePos = 0, groupPos = 0, b, p = 0;
  for (let i = 0; i < base64Str.length; i++) {
    b = table[base64Str.charCodeAt(i)];
    if (b === void 0) {
      switch (base64Str[i]) {
        // @ts-ignore TS7029: Fallthrough case in switch -- ignore instead of expect-error for compiler settings without noFallthroughCasesInSwitch: true
        case "=":
          groupPos = 0;
        // reset state when padding found
        case "\n":
        case "\r":
        case "	":
        case " ":
          continue;
        // skip white-space, and padding
        default:
          throw Error("invalid base64 string");
      }
    }
    switch (groupPos) {
      case 0:
        p = b;
        groupPos = 1;
        break;
      case 1:
        bytes2[bytePos++] = p << 2 | (b & 48) >> 4;
        p = b;
        groupPos = 2;
        break;
      case 2:
        bytes2[bytePos++] = (p & 15) << 4 | (b & 60) >> 2;
        p = b;
        groupPos = 3;
        break;
      case 3:
        bytes2[bytePos++] = (p & 3) << 6 | b;
        groupPos = 0;
        break;
    }
  }
  if (groupPos == 1)
    throw Error("invalid base64 string");
  return bytes2.subarray(0, bytePos);
}
function base64Encode(bytes2, encoding = "std") {
  const table = getEncodeTable(encoding);
  const pad = encoding == "std";
  let base642 = "", groupPos = 0, b, p = 0;
  for (let i = 0; i < bytes2.length; i++) {
    b = bytes2[i];
    switch (groupPos) {
      case 0:
        base642 += table[b >> 2];
        p = (b & 3) << 4;
        groupPos = 1;
        break;
      case 1:
        base642 += table[p | b >> 4];
        p = (b & 15) << 2;
        groupPos = 2;
        break;
      case 2:
        base642 += table[p | b >> 6];
        base642 += table[b & 63];
        groupPos = 0;
        break;
    }
  }
  if (groupPos) {
    base642 += table[p];
    if (pad) {
      base642 += "=";
      if (groupPos == 1)
        base642 += "=";
    }
  }
  return base642;
}
function getEncodeTable(encoding) {
  if (!encodeTableStd) {
    encodeTableStd = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".split("");
    encodeTableUrl = encodeTableStd.slice(0, -2).concat("-", "_");
  }
  return encoding == "url" ? (
    // biome-ignore lint/style/noNonNullAssertion: TS fails to narrow down
    encodeTableUrl
  ) : encodeTableStd;
}
function getDecodeTable() {
  if (!decodeTable) {
    decodeTable = [];
    const encodeTable = getEncodeTable("std");
    for (let i = 0; i < encodeTable.length; i++)
      decodeTable[encodeTable[i].charCodeAt(0)] = i;
    decodeTable["-".charCodeAt(0)] = encodeTable.indexOf("+");
    decodeTable["_".charCodeAt(0)] = encodeTable.indexOf("/");
  }
  return decodeTable;
}
var encodeTableStd, encodeTableUrl, decodeTable;
var init_base64_encoding = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/wire/base64-encoding.js"() {
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/reflect/names.js
function protoCamelCase(snakeCase) {
  let capNext = false;
  const b = [];
  for (let i = 0; i < snakeCase.length; i++) {
    let c = snakeCase.charAt(i);
    switch (c) {
      case "_":
        capNext = true;
        break;
      case "0":
      case "1":
      case "2":
      case "3":
      case "4":
      case "5":
      case "6":
      case "7":
      case "8":
      case "9":
        b.push(c);
        capNext = false;
        break;
      default:
        if (capNext) {
          capNext = false;
          c = c.toUpperCase();
        }
        b.push(c);
        break;
    }
  }
  return b.join("");
}
function safeObjectProperty(name) {
  return reservedObjectProperties.has(name) ? name + "$" : name;
}
var reservedObjectProperties;
var init_names = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/reflect/names.js"() {
    reservedObjectProperties = /* @__PURE__ */ new Set([
      // names reserved by JavaScript
      "constructor",
      "toString",
      "toJSON",
      "valueOf"
    ]);
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/codegenv2/restore-json-names.js
function restoreJsonNames(message) {
  for (const f of message.field) {
    if (!unsafeIsSetExplicit(f, "jsonName")) {
      f.jsonName = protoCamelCase(f.name);
    }
  }
  message.nestedType.forEach(restoreJsonNames);
}
var init_restore_json_names = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/codegenv2/restore-json-names.js"() {
    init_names();
    init_unsafe();
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/wire/text-format.js
function parseTextFormatEnumValue(descEnum, value) {
  const enumValue = descEnum.values.find((v) => v.name === value);
  if (!enumValue) {
    throw new Error(`cannot parse ${descEnum} default value: ${value}`);
  }
  return enumValue.number;
}
function parseTextFormatScalarValue(type, value) {
  switch (type) {
    case ScalarType.STRING:
      return value;
    case ScalarType.BYTES: {
      const u = unescapeBytesDefaultValue(value);
      if (u === false) {
        throw new Error(`cannot parse ${ScalarType[type]} default value: ${value}`);
      }
      return u;
    }
    case ScalarType.INT64:
    case ScalarType.SFIXED64:
    case ScalarType.SINT64:
      return protoInt64.parse(value);
    case ScalarType.UINT64:
    case ScalarType.FIXED64:
      return protoInt64.uParse(value);
    case ScalarType.DOUBLE:
    case ScalarType.FLOAT:
      switch (value) {
        case "inf":
          return Number.POSITIVE_INFINITY;
        case "-inf":
          return Number.NEGATIVE_INFINITY;
        case "nan":
          return Number.NaN;
        default:
          return parseFloat(value);
      }
    case ScalarType.BOOL:
      return value === "true";
    case ScalarType.INT32:
    case ScalarType.UINT32:
    case ScalarType.SINT32:
    case ScalarType.FIXED32:
    case ScalarType.SFIXED32:
      return parseInt(value, 10);
  }
}
function unescapeBytesDefaultValue(str) {
  const b = [];
  const input = {
    tail: str,
    c: "",
    next() {
      if (this.tail.length == 0) {
        return false;
      }
      this.c = this.tail[0];
      this.tail = this.tail.substring(1);
      return true;
    },
    take(n) {
      if (this.tail.length >= n) {
        const r = this.tail.substring(0, n);
        this.tail = this.tail.substring(n);
        return r;
      }
      return false;
    }
  };
  while (input.next()) {
    switch (input.c) {
      case "\\":
        if (input.next()) {
          switch (input.c) {
            case "\\":
              b.push(input.c.charCodeAt(0));
              break;
            case "b":
              b.push(8);
              break;
            case "f":
              b.push(12);
              break;
            case "n":
              b.push(10);
              break;
            case "r":
              b.push(13);
              break;
            case "t":
              b.push(9);
              break;
            case "v":
              b.push(11);
              break;
            case "0":
            case "1":
            case "2":
            case "3":
            case "4":
            case "5":
            case "6":
            case "7": {
              const s = input.c;
              const t = input.take(2);
              if (t === false) {
                return false;
              }
              const n = parseInt(s + t, 8);
              if (Number.isNaN(n)) {
                return false;
              }
              b.push(n);
              break;
            }
            case "x": {
              const s = input.c;
              const t = input.take(2);
              if (t === false) {
                return false;
              }
              const n = parseInt(s + t, 16);
              if (Number.isNaN(n)) {
                return false;
              }
              b.push(n);
              break;
            }
            case "u": {
              const s = input.c;
              const t = input.take(4);
              if (t === false) {
                return false;
              }
              const n = parseInt(s + t, 16);
              if (Number.isNaN(n)) {
                return false;
              }
              const chunk = new Uint8Array(4);
              const view = new DataView(chunk.buffer);
              view.setInt32(0, n, true);
              b.push(chunk[0], chunk[1], chunk[2], chunk[3]);
              break;
            }
            case "U": {
              const s = input.c;
              const t = input.take(8);
              if (t === false) {
                return false;
              }
              const tc = protoInt64.uEnc(s + t);
              const chunk = new Uint8Array(8);
              const view = new DataView(chunk.buffer);
              view.setInt32(0, tc.lo, true);
              view.setInt32(4, tc.hi, true);
              b.push(chunk[0], chunk[1], chunk[2], chunk[3], chunk[4], chunk[5], chunk[6], chunk[7]);
              break;
            }
          }
        }
        break;
      default:
        b.push(input.c.charCodeAt(0));
    }
  }
  return new Uint8Array(b);
}
var init_text_format = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/wire/text-format.js"() {
    init_descriptors();
    init_proto_int64();
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/reflect/nested-types.js
function* nestedTypes(desc) {
  switch (desc.kind) {
    case "file":
      for (const message of desc.messages) {
        yield message;
        yield* nestedTypes(message);
      }
      yield* desc.enums;
      yield* desc.services;
      yield* desc.extensions;
      break;
    case "message":
      for (const message of desc.nestedMessages) {
        yield message;
        yield* nestedTypes(message);
      }
      yield* desc.nestedEnums;
      yield* desc.nestedExtensions;
      break;
  }
}
var init_nested_types = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/reflect/nested-types.js"() {
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/registry.js
function createFileRegistry(...args) {
  const registry = createBaseRegistry();
  if (!args.length) {
    return registry;
  }
  if ("$typeName" in args[0] && args[0].$typeName == "google.protobuf.FileDescriptorSet") {
    for (const file of args[0].file) {
      addFile(file, registry);
    }
    return registry;
  }
  if ("$typeName" in args[0]) {
    let recurseDeps = function(file) {
      const deps = [];
      for (const protoFileName of file.dependency) {
        if (registry.getFile(protoFileName) != void 0) {
          continue;
        }
        if (seen.has(protoFileName)) {
          continue;
        }
        const dep = resolve(protoFileName);
        if (!dep) {
          throw new Error(`Unable to resolve ${protoFileName}, imported by ${file.name}`);
        }
        if ("kind" in dep) {
          registry.addFile(dep, false, true);
        } else {
          seen.add(dep.name);
          deps.push(dep);
        }
      }
      return deps.concat(...deps.map(recurseDeps));
    };
    const input = args[0];
    const resolve = args[1];
    const seen = /* @__PURE__ */ new Set();
    for (const file of [input, ...recurseDeps(input)].reverse()) {
      addFile(file, registry);
    }
  } else {
    for (const fileReg of args) {
      for (const file of fileReg.files) {
        registry.addFile(file);
      }
    }
  }
  return registry;
}
function createBaseRegistry() {
  const types = /* @__PURE__ */ new Map();
  const extendees = /* @__PURE__ */ new Map();
  const files = /* @__PURE__ */ new Map();
  return {
    kind: "registry",
    types,
    extendees,
    [Symbol.iterator]() {
      return types.values();
    },
    get files() {
      return files.values();
    },
    addFile(file, skipTypes, withDeps) {
      files.set(file.proto.name, file);
      if (!skipTypes) {
        for (const type of nestedTypes(file)) {
          this.add(type);
        }
      }
      if (withDeps) {
        for (const f of file.dependencies) {
          this.addFile(f, skipTypes, withDeps);
        }
      }
    },
    add(desc) {
      if (desc.kind == "extension") {
        let numberToExt = extendees.get(desc.extendee.typeName);
        if (!numberToExt) {
          extendees.set(
            desc.extendee.typeName,
            // biome-ignore lint/suspicious/noAssignInExpressions: no
            numberToExt = /* @__PURE__ */ new Map()
          );
        }
        numberToExt.set(desc.number, desc);
      }
      types.set(desc.typeName, desc);
    },
    get(typeName) {
      return types.get(typeName);
    },
    getFile(fileName) {
      return files.get(fileName);
    },
    getMessage(typeName) {
      const t = types.get(typeName);
      return (t === null || t === void 0 ? void 0 : t.kind) == "message" ? t : void 0;
    },
    getEnum(typeName) {
      const t = types.get(typeName);
      return (t === null || t === void 0 ? void 0 : t.kind) == "enum" ? t : void 0;
    },
    getExtension(typeName) {
      const t = types.get(typeName);
      return (t === null || t === void 0 ? void 0 : t.kind) == "extension" ? t : void 0;
    },
    getExtensionFor(extendee, no) {
      var _a;
      return (_a = extendees.get(extendee.typeName)) === null || _a === void 0 ? void 0 : _a.get(no);
    },
    getService(typeName) {
      const t = types.get(typeName);
      return (t === null || t === void 0 ? void 0 : t.kind) == "service" ? t : void 0;
    }
  };
}
function addFile(proto, reg) {
  var _a, _b;
  const file = {
    kind: "file",
    proto,
    deprecated: (_b = (_a = proto.options) === null || _a === void 0 ? void 0 : _a.deprecated) !== null && _b !== void 0 ? _b : false,
    edition: getFileEdition(proto),
    name: proto.name.replace(/\.proto$/, ""),
    dependencies: findFileDependencies(proto, reg),
    enums: [],
    messages: [],
    extensions: [],
    services: [],
    toString() {
      return `file ${proto.name}`;
    }
  };
  const mapEntriesStore = /* @__PURE__ */ new Map();
  const mapEntries = {
    get(typeName) {
      return mapEntriesStore.get(typeName);
    },
    add(desc) {
      var _a2;
      assert(((_a2 = desc.proto.options) === null || _a2 === void 0 ? void 0 : _a2.mapEntry) === true);
      mapEntriesStore.set(desc.typeName, desc);
    }
  };
  for (const enumProto of proto.enumType) {
    addEnum(enumProto, file, void 0, reg);
  }
  for (const messageProto of proto.messageType) {
    addMessage(messageProto, file, void 0, reg, mapEntries);
  }
  for (const serviceProto of proto.service) {
    addService(serviceProto, file, reg);
  }
  addExtensions(file, reg);
  for (const mapEntry of mapEntriesStore.values()) {
    addFields(mapEntry, reg, mapEntries);
  }
  for (const message of file.messages) {
    addFields(message, reg, mapEntries);
    addExtensions(message, reg);
  }
  reg.addFile(file, true);
}
function addExtensions(desc, reg) {
  switch (desc.kind) {
    case "file":
      for (const proto of desc.proto.extension) {
        const ext = newField(proto, desc, reg);
        desc.extensions.push(ext);
        reg.add(ext);
      }
      break;
    case "message":
      for (const proto of desc.proto.extension) {
        const ext = newField(proto, desc, reg);
        desc.nestedExtensions.push(ext);
        reg.add(ext);
      }
      for (const message of desc.nestedMessages) {
        addExtensions(message, reg);
      }
      break;
  }
}
function addFields(message, reg, mapEntries) {
  const allOneofs = message.proto.oneofDecl.map((proto) => newOneof(proto, message));
  const oneofsSeen = /* @__PURE__ */ new Set();
  for (const proto of message.proto.field) {
    const oneof = findOneof(proto, allOneofs);
    const field = newField(proto, message, reg, oneof, mapEntries);
    message.fields.push(field);
    message.field[field.localName] = field;
    if (oneof === void 0) {
      message.members.push(field);
    } else {
      oneof.fields.push(field);
      if (!oneofsSeen.has(oneof)) {
        oneofsSeen.add(oneof);
        message.members.push(oneof);
      }
    }
  }
  for (const oneof of allOneofs.filter((o) => oneofsSeen.has(o))) {
    message.oneofs.push(oneof);
  }
  for (const child of message.nestedMessages) {
    addFields(child, reg, mapEntries);
  }
}
function addEnum(proto, file, parent, reg) {
  var _a, _b, _c, _d, _e;
  const sharedPrefix = findEnumSharedPrefix(proto.name, proto.value);
  const desc = {
    kind: "enum",
    proto,
    deprecated: (_b = (_a = proto.options) === null || _a === void 0 ? void 0 : _a.deprecated) !== null && _b !== void 0 ? _b : false,
    file,
    parent,
    open: true,
    name: proto.name,
    typeName: makeTypeName(proto, parent, file),
    value: {},
    values: [],
    sharedPrefix,
    toString() {
      return `enum ${this.typeName}`;
    }
  };
  desc.open = isEnumOpen(desc);
  reg.add(desc);
  for (const p of proto.value) {
    const name = p.name;
    desc.values.push(
      // biome-ignore lint/suspicious/noAssignInExpressions: no
      desc.value[p.number] = {
        kind: "enum_value",
        proto: p,
        deprecated: (_d = (_c = p.options) === null || _c === void 0 ? void 0 : _c.deprecated) !== null && _d !== void 0 ? _d : false,
        parent: desc,
        name,
        localName: safeObjectProperty(sharedPrefix == void 0 ? name : name.substring(sharedPrefix.length)),
        number: p.number,
        toString() {
          return `enum value ${desc.typeName}.${name}`;
        }
      }
    );
  }
  ((_e = parent === null || parent === void 0 ? void 0 : parent.nestedEnums) !== null && _e !== void 0 ? _e : file.enums).push(desc);
}
function addMessage(proto, file, parent, reg, mapEntries) {
  var _a, _b, _c, _d;
  const desc = {
    kind: "message",
    proto,
    deprecated: (_b = (_a = proto.options) === null || _a === void 0 ? void 0 : _a.deprecated) !== null && _b !== void 0 ? _b : false,
    file,
    parent,
    name: proto.name,
    typeName: makeTypeName(proto, parent, file),
    fields: [],
    field: {},
    oneofs: [],
    members: [],
    nestedEnums: [],
    nestedMessages: [],
    nestedExtensions: [],
    toString() {
      return `message ${this.typeName}`;
    }
  };
  if (((_c = proto.options) === null || _c === void 0 ? void 0 : _c.mapEntry) === true) {
    mapEntries.add(desc);
  } else {
    ((_d = parent === null || parent === void 0 ? void 0 : parent.nestedMessages) !== null && _d !== void 0 ? _d : file.messages).push(desc);
    reg.add(desc);
  }
  for (const enumProto of proto.enumType) {
    addEnum(enumProto, file, desc, reg);
  }
  for (const messageProto of proto.nestedType) {
    addMessage(messageProto, file, desc, reg, mapEntries);
  }
}
function addService(proto, file, reg) {
  var _a, _b;
  const desc = {
    kind: "service",
    proto,
    deprecated: (_b = (_a = proto.options) === null || _a === void 0 ? void 0 : _a.deprecated) !== null && _b !== void 0 ? _b : false,
    file,
    name: proto.name,
    typeName: makeTypeName(proto, void 0, file),
    methods: [],
    method: {},
    toString() {
      return `service ${this.typeName}`;
    }
  };
  file.services.push(desc);
  reg.add(desc);
  for (const methodProto of proto.method) {
    const method = newMethod(methodProto, desc, reg);
    desc.methods.push(method);
    desc.method[method.localName] = method;
  }
}
function newMethod(proto, parent, reg) {
  var _a, _b, _c, _d;
  let methodKind;
  if (proto.clientStreaming && proto.serverStreaming) {
    methodKind = "bidi_streaming";
  } else if (proto.clientStreaming) {
    methodKind = "client_streaming";
  } else if (proto.serverStreaming) {
    methodKind = "server_streaming";
  } else {
    methodKind = "unary";
  }
  const input = reg.getMessage(trimLeadingDot(proto.inputType));
  const output = reg.getMessage(trimLeadingDot(proto.outputType));
  assert(input, `invalid MethodDescriptorProto: input_type ${proto.inputType} not found`);
  assert(output, `invalid MethodDescriptorProto: output_type ${proto.inputType} not found`);
  const name = proto.name;
  return {
    kind: "rpc",
    proto,
    deprecated: (_b = (_a = proto.options) === null || _a === void 0 ? void 0 : _a.deprecated) !== null && _b !== void 0 ? _b : false,
    parent,
    name,
    localName: safeObjectProperty(name.length ? safeObjectProperty(name[0].toLowerCase() + name.substring(1)) : name),
    methodKind,
    input,
    output,
    idempotency: (_d = (_c = proto.options) === null || _c === void 0 ? void 0 : _c.idempotencyLevel) !== null && _d !== void 0 ? _d : IDEMPOTENCY_UNKNOWN,
    toString() {
      return `rpc ${parent.typeName}.${name}`;
    }
  };
}
function newOneof(proto, parent) {
  return {
    kind: "oneof",
    proto,
    deprecated: false,
    parent,
    fields: [],
    name: proto.name,
    localName: safeObjectProperty(protoCamelCase(proto.name)),
    toString() {
      return `oneof ${parent.typeName}.${this.name}`;
    }
  };
}
function newField(proto, parentOrFile, reg, oneof, mapEntries) {
  var _a, _b, _c;
  const isExtension = mapEntries === void 0;
  const field = {
    kind: "field",
    proto,
    deprecated: (_b = (_a = proto.options) === null || _a === void 0 ? void 0 : _a.deprecated) !== null && _b !== void 0 ? _b : false,
    name: proto.name,
    number: proto.number,
    scalar: void 0,
    message: void 0,
    enum: void 0,
    presence: getFieldPresence(proto, oneof, isExtension, parentOrFile),
    listKind: void 0,
    mapKind: void 0,
    mapKey: void 0,
    delimitedEncoding: void 0,
    packed: void 0,
    longAsString: false,
    getDefaultValue: void 0
  };
  if (isExtension) {
    const file = parentOrFile.kind == "file" ? parentOrFile : parentOrFile.file;
    const parent = parentOrFile.kind == "file" ? void 0 : parentOrFile;
    const typeName = makeTypeName(proto, parent, file);
    field.kind = "extension";
    field.file = file;
    field.parent = parent;
    field.oneof = void 0;
    field.typeName = typeName;
    field.jsonName = `[${typeName}]`;
    field.toString = () => `extension ${typeName}`;
    const extendee = reg.getMessage(trimLeadingDot(proto.extendee));
    assert(extendee, `invalid FieldDescriptorProto: extendee ${proto.extendee} not found`);
    field.extendee = extendee;
  } else {
    const parent = parentOrFile;
    assert(parent.kind == "message");
    field.parent = parent;
    field.oneof = oneof;
    field.localName = oneof ? protoCamelCase(proto.name) : safeObjectProperty(protoCamelCase(proto.name));
    field.jsonName = proto.jsonName;
    field.toString = () => `field ${parent.typeName}.${proto.name}`;
  }
  const label = proto.label;
  const type = proto.type;
  const jstype = (_c = proto.options) === null || _c === void 0 ? void 0 : _c.jstype;
  if (label === LABEL_REPEATED) {
    const mapEntry = type == TYPE_MESSAGE ? mapEntries === null || mapEntries === void 0 ? void 0 : mapEntries.get(trimLeadingDot(proto.typeName)) : void 0;
    if (mapEntry) {
      field.fieldKind = "map";
      const { key, value } = findMapEntryFields(mapEntry);
      field.mapKey = key.scalar;
      field.mapKind = value.fieldKind;
      field.message = value.message;
      field.delimitedEncoding = false;
      field.enum = value.enum;
      field.scalar = value.scalar;
      return field;
    }
    field.fieldKind = "list";
    switch (type) {
      case TYPE_MESSAGE:
      case TYPE_GROUP:
        field.listKind = "message";
        field.message = reg.getMessage(trimLeadingDot(proto.typeName));
        assert(field.message);
        field.delimitedEncoding = isDelimitedEncoding(proto, parentOrFile);
        break;
      case TYPE_ENUM:
        field.listKind = "enum";
        field.enum = reg.getEnum(trimLeadingDot(proto.typeName));
        assert(field.enum);
        break;
      default:
        field.listKind = "scalar";
        field.scalar = type;
        field.longAsString = jstype == JS_STRING;
        break;
    }
    field.packed = isPackedField(proto, parentOrFile);
    return field;
  }
  switch (type) {
    case TYPE_MESSAGE:
    case TYPE_GROUP:
      field.fieldKind = "message";
      field.message = reg.getMessage(trimLeadingDot(proto.typeName));
      assert(field.message, `invalid FieldDescriptorProto: type_name ${proto.typeName} not found`);
      field.delimitedEncoding = isDelimitedEncoding(proto, parentOrFile);
      field.getDefaultValue = () => void 0;
      break;
    case TYPE_ENUM: {
      const enumeration = reg.getEnum(trimLeadingDot(proto.typeName));
      assert(enumeration !== void 0, `invalid FieldDescriptorProto: type_name ${proto.typeName} not found`);
      field.fieldKind = "enum";
      field.enum = reg.getEnum(trimLeadingDot(proto.typeName));
      field.getDefaultValue = () => {
        return unsafeIsSetExplicit(proto, "defaultValue") ? parseTextFormatEnumValue(enumeration, proto.defaultValue) : void 0;
      };
      break;
    }
    default: {
      field.fieldKind = "scalar";
      field.scalar = type;
      field.longAsString = jstype == JS_STRING;
      field.getDefaultValue = () => {
        return unsafeIsSetExplicit(proto, "defaultValue") ? parseTextFormatScalarValue(type, proto.defaultValue) : void 0;
      };
      break;
    }
  }
  return field;
}
function getFileEdition(proto) {
  switch (proto.syntax) {
    case "":
    case "proto2":
      return EDITION_PROTO22;
    case "proto3":
      return EDITION_PROTO32;
    case "editions":
      if (proto.edition in featureDefaults) {
        return proto.edition;
      }
      throw new Error(`${proto.name}: unsupported edition`);
    default:
      throw new Error(`${proto.name}: unsupported syntax "${proto.syntax}"`);
  }
}
function findFileDependencies(proto, reg) {
  return proto.dependency.map((wantName) => {
    const dep = reg.getFile(wantName);
    if (!dep) {
      throw new Error(`Cannot find ${wantName}, imported by ${proto.name}`);
    }
    return dep;
  });
}
function findEnumSharedPrefix(enumName, values) {
  const prefix = camelToSnakeCase(enumName) + "_";
  for (const value of values) {
    if (!value.name.toLowerCase().startsWith(prefix)) {
      return void 0;
    }
    const shortName = value.name.substring(prefix.length);
    if (shortName.length == 0) {
      return void 0;
    }
    if (/^\d/.test(shortName)) {
      return void 0;
    }
  }
  return prefix;
}
function camelToSnakeCase(camel) {
  return (camel.substring(0, 1) + camel.substring(1).replace(/[A-Z]/g, (c) => "_" + c)).toLowerCase();
}
function makeTypeName(proto, parent, file) {
  let typeName;
  if (parent) {
    typeName = `${parent.typeName}.${proto.name}`;
  } else if (file.proto.package.length > 0) {
    typeName = `${file.proto.package}.${proto.name}`;
  } else {
    typeName = `${proto.name}`;
  }
  return typeName;
}
function trimLeadingDot(typeName) {
  return typeName.startsWith(".") ? typeName.substring(1) : typeName;
}
function findOneof(proto, allOneofs) {
  if (!unsafeIsSetExplicit(proto, "oneofIndex")) {
    return void 0;
  }
  if (proto.proto3Optional) {
    return void 0;
  }
  const oneof = allOneofs[proto.oneofIndex];
  assert(oneof, `invalid FieldDescriptorProto: oneof #${proto.oneofIndex} for field #${proto.number} not found`);
  return oneof;
}
function getFieldPresence(proto, oneof, isExtension, parent) {
  if (proto.label == LABEL_REQUIRED) {
    return LEGACY_REQUIRED;
  }
  if (proto.label == LABEL_REPEATED) {
    return IMPLICIT3;
  }
  if (!!oneof || proto.proto3Optional) {
    return EXPLICIT;
  }
  if (isExtension) {
    return EXPLICIT;
  }
  const resolved = resolveFeature("fieldPresence", { proto, parent });
  if (resolved == IMPLICIT3 && (proto.type == TYPE_MESSAGE || proto.type == TYPE_GROUP)) {
    return EXPLICIT;
  }
  return resolved;
}
function isPackedField(proto, parent) {
  if (proto.label != LABEL_REPEATED) {
    return false;
  }
  switch (proto.type) {
    case TYPE_STRING:
    case TYPE_BYTES:
    case TYPE_GROUP:
    case TYPE_MESSAGE:
      return false;
  }
  const o = proto.options;
  if (o && unsafeIsSetExplicit(o, "packed")) {
    return o.packed;
  }
  return PACKED == resolveFeature("repeatedFieldEncoding", {
    proto,
    parent
  });
}
function findMapEntryFields(mapEntry) {
  const key = mapEntry.fields.find((f) => f.number === 1);
  const value = mapEntry.fields.find((f) => f.number === 2);
  assert(key && key.fieldKind == "scalar" && key.scalar != ScalarType.BYTES && key.scalar != ScalarType.FLOAT && key.scalar != ScalarType.DOUBLE && value && value.fieldKind != "list" && value.fieldKind != "map");
  return { key, value };
}
function isEnumOpen(desc) {
  var _a;
  return OPEN == resolveFeature("enumType", {
    proto: desc.proto,
    parent: (_a = desc.parent) !== null && _a !== void 0 ? _a : desc.file
  });
}
function isDelimitedEncoding(proto, parent) {
  if (proto.type == TYPE_GROUP) {
    return true;
  }
  return DELIMITED == resolveFeature("messageEncoding", {
    proto,
    parent
  });
}
function resolveFeature(name, ref) {
  var _a, _b;
  const featureSet = (_a = ref.proto.options) === null || _a === void 0 ? void 0 : _a.features;
  if (featureSet) {
    const val = featureSet[name];
    if (val != 0) {
      return val;
    }
  }
  if ("kind" in ref) {
    if (ref.kind == "message") {
      return resolveFeature(name, (_b = ref.parent) !== null && _b !== void 0 ? _b : ref.file);
    }
    const editionDefaults = featureDefaults[ref.edition];
    if (!editionDefaults) {
      throw new Error(`feature default for edition ${ref.edition} not found`);
    }
    return editionDefaults[name];
  }
  return resolveFeature(name, ref.parent);
}
function assert(condition, msg) {
  if (!condition) {
    throw new Error(msg);
  }
}
var EDITION_PROTO22, EDITION_PROTO32, TYPE_STRING, TYPE_GROUP, TYPE_MESSAGE, TYPE_BYTES, TYPE_ENUM, LABEL_REPEATED, LABEL_REQUIRED, JS_STRING, IDEMPOTENCY_UNKNOWN, EXPLICIT, IMPLICIT3, LEGACY_REQUIRED, PACKED, DELIMITED, OPEN, featureDefaults;
var init_registry = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/registry.js"() {
    init_descriptors();
    init_text_format();
    init_nested_types();
    init_unsafe();
    init_names();
    EDITION_PROTO22 = 998;
    EDITION_PROTO32 = 999;
    TYPE_STRING = 9;
    TYPE_GROUP = 10;
    TYPE_MESSAGE = 11;
    TYPE_BYTES = 12;
    TYPE_ENUM = 14;
    LABEL_REPEATED = 3;
    LABEL_REQUIRED = 2;
    JS_STRING = 1;
    IDEMPOTENCY_UNKNOWN = 0;
    EXPLICIT = 1;
    IMPLICIT3 = 2;
    LEGACY_REQUIRED = 3;
    PACKED = 1;
    DELIMITED = 2;
    OPEN = 1;
    featureDefaults = {
      // EDITION_PROTO2
      998: {
        fieldPresence: 1,
        // EXPLICIT,
        enumType: 2,
        // CLOSED,
        repeatedFieldEncoding: 2,
        // EXPANDED,
        utf8Validation: 3,
        // NONE,
        messageEncoding: 1,
        // LENGTH_PREFIXED,
        jsonFormat: 2,
        // LEGACY_BEST_EFFORT,
        enforceNamingStyle: 2,
        // STYLE_LEGACY,
        defaultSymbolVisibility: 1
        // EXPORT_ALL,
      },
      // EDITION_PROTO3
      999: {
        fieldPresence: 2,
        // IMPLICIT,
        enumType: 1,
        // OPEN,
        repeatedFieldEncoding: 1,
        // PACKED,
        utf8Validation: 2,
        // VERIFY,
        messageEncoding: 1,
        // LENGTH_PREFIXED,
        jsonFormat: 1,
        // ALLOW,
        enforceNamingStyle: 2,
        // STYLE_LEGACY,
        defaultSymbolVisibility: 1
        // EXPORT_ALL,
      },
      // EDITION_2023
      1e3: {
        fieldPresence: 1,
        // EXPLICIT,
        enumType: 1,
        // OPEN,
        repeatedFieldEncoding: 1,
        // PACKED,
        utf8Validation: 2,
        // VERIFY,
        messageEncoding: 1,
        // LENGTH_PREFIXED,
        jsonFormat: 1,
        // ALLOW,
        enforceNamingStyle: 2,
        // STYLE_LEGACY,
        defaultSymbolVisibility: 1
        // EXPORT_ALL,
      },
      // EDITION_2024
      1001: {
        fieldPresence: 1,
        // EXPLICIT,
        enumType: 1,
        // OPEN,
        repeatedFieldEncoding: 1,
        // PACKED,
        utf8Validation: 2,
        // VERIFY,
        messageEncoding: 1,
        // LENGTH_PREFIXED,
        jsonFormat: 1,
        // ALLOW,
        enforceNamingStyle: 1,
        // STYLE2024,
        defaultSymbolVisibility: 2
        // EXPORT_TOP_LEVEL,
      }
    };
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/codegenv2/boot.js
function boot(boot2) {
  const root = bootFileDescriptorProto(boot2);
  root.messageType.forEach(restoreJsonNames);
  const reg = createFileRegistry(root, () => void 0);
  return reg.getFile(root.name);
}
function bootFileDescriptorProto(init) {
  const proto = /* @__PURE__ */ Object.create({
    syntax: "",
    edition: 0
  });
  return Object.assign(proto, Object.assign(Object.assign({ $typeName: "google.protobuf.FileDescriptorProto", dependency: [], publicDependency: [], weakDependency: [], optionDependency: [], service: [], extension: [] }, init), { messageType: init.messageType.map(bootDescriptorProto), enumType: init.enumType.map(bootEnumDescriptorProto) }));
}
function bootDescriptorProto(init) {
  var _a, _b, _c, _d, _e, _f, _g, _h;
  const proto = /* @__PURE__ */ Object.create({
    visibility: 0
  });
  return Object.assign(proto, {
    $typeName: "google.protobuf.DescriptorProto",
    name: init.name,
    field: (_b = (_a = init.field) === null || _a === void 0 ? void 0 : _a.map(bootFieldDescriptorProto)) !== null && _b !== void 0 ? _b : [],
    extension: [],
    nestedType: (_d = (_c = init.nestedType) === null || _c === void 0 ? void 0 : _c.map(bootDescriptorProto)) !== null && _d !== void 0 ? _d : [],
    enumType: (_f = (_e = init.enumType) === null || _e === void 0 ? void 0 : _e.map(bootEnumDescriptorProto)) !== null && _f !== void 0 ? _f : [],
    extensionRange: (_h = (_g = init.extensionRange) === null || _g === void 0 ? void 0 : _g.map((e) => Object.assign({ $typeName: "google.protobuf.DescriptorProto.ExtensionRange" }, e))) !== null && _h !== void 0 ? _h : [],
    oneofDecl: [],
    reservedRange: [],
    reservedName: []
  });
}
function bootFieldDescriptorProto(init) {
  const proto = /* @__PURE__ */ Object.create({
    label: 1,
    typeName: "",
    extendee: "",
    defaultValue: "",
    oneofIndex: 0,
    jsonName: "",
    proto3Optional: false
  });
  return Object.assign(proto, Object.assign(Object.assign({ $typeName: "google.protobuf.FieldDescriptorProto" }, init), { options: init.options ? bootFieldOptions(init.options) : void 0 }));
}
function bootFieldOptions(init) {
  var _a, _b, _c;
  const proto = /* @__PURE__ */ Object.create({
    ctype: 0,
    packed: false,
    jstype: 0,
    lazy: false,
    unverifiedLazy: false,
    deprecated: false,
    weak: false,
    debugRedact: false,
    retention: 0
  });
  return Object.assign(proto, Object.assign(Object.assign({ $typeName: "google.protobuf.FieldOptions" }, init), { targets: (_a = init.targets) !== null && _a !== void 0 ? _a : [], editionDefaults: (_c = (_b = init.editionDefaults) === null || _b === void 0 ? void 0 : _b.map((e) => Object.assign({ $typeName: "google.protobuf.FieldOptions.EditionDefault" }, e))) !== null && _c !== void 0 ? _c : [], uninterpretedOption: [] }));
}
function bootEnumDescriptorProto(init) {
  const proto = /* @__PURE__ */ Object.create({
    visibility: 0
  });
  return Object.assign(proto, {
    $typeName: "google.protobuf.EnumDescriptorProto",
    name: init.name,
    reservedName: [],
    reservedRange: [],
    value: init.value.map((e) => Object.assign({ $typeName: "google.protobuf.EnumValueDescriptorProto" }, e))
  });
}
var init_boot = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/codegenv2/boot.js"() {
    init_restore_json_names();
    init_registry();
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/codegenv2/message.js
function messageDesc(file, path, ...paths) {
  return paths.reduce((acc, cur) => acc.nestedMessages[cur], file.messages[path]);
}
var init_message = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/codegenv2/message.js"() {
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/codegenv2/enum.js
var init_enum = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/codegenv2/enum.js"() {
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/wkt/gen/google/protobuf/descriptor_pb.js
var file_google_protobuf_descriptor, FileDescriptorProtoSchema, ExtensionRangeOptions_VerificationState, FieldDescriptorProto_Type, FieldDescriptorProto_Label, FileOptions_OptimizeMode, FieldOptions_CType, FieldOptions_JSType, FieldOptions_OptionRetention, FieldOptions_OptionTargetType, MethodOptions_IdempotencyLevel, FeatureSet_VisibilityFeature_DefaultSymbolVisibility, FeatureSet_FieldPresence, FeatureSet_EnumType, FeatureSet_RepeatedFieldEncoding, FeatureSet_Utf8Validation, FeatureSet_MessageEncoding, FeatureSet_JsonFormat, FeatureSet_EnforceNamingStyle, GeneratedCodeInfo_Annotation_Semantic, Edition, SymbolVisibility;
var init_descriptor_pb = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/wkt/gen/google/protobuf/descriptor_pb.js"() {
    init_boot();
    init_message();
    file_google_protobuf_descriptor = /* @__PURE__ */ boot({ "name": "google/protobuf/descriptor.proto", "package": "google.protobuf", "messageType": [{ "name": "FileDescriptorSet", "field": [{ "name": "file", "number": 1, "type": 11, "label": 3, "typeName": ".google.protobuf.FileDescriptorProto" }], "extensionRange": [{ "start": 536e6, "end": 536000001 }] }, { "name": "FileDescriptorProto", "field": [{ "name": "name", "number": 1, "type": 9, "label": 1 }, { "name": "package", "number": 2, "type": 9, "label": 1 }, { "name": "dependency", "number": 3, "type": 9, "label": 3 }, { "name": "public_dependency", "number": 10, "type": 5, "label": 3 }, { "name": "weak_dependency", "number": 11, "type": 5, "label": 3 }, { "name": "option_dependency", "number": 15, "type": 9, "label": 3 }, { "name": "message_type", "number": 4, "type": 11, "label": 3, "typeName": ".google.protobuf.DescriptorProto" }, { "name": "enum_type", "number": 5, "type": 11, "label": 3, "typeName": ".google.protobuf.EnumDescriptorProto" }, { "name": "service", "number": 6, "type": 11, "label": 3, "typeName": ".google.protobuf.ServiceDescriptorProto" }, { "name": "extension", "number": 7, "type": 11, "label": 3, "typeName": ".google.protobuf.FieldDescriptorProto" }, { "name": "options", "number": 8, "type": 11, "label": 1, "typeName": ".google.protobuf.FileOptions" }, { "name": "source_code_info", "number": 9, "type": 11, "label": 1, "typeName": ".google.protobuf.SourceCodeInfo" }, { "name": "syntax", "number": 12, "type": 9, "label": 1 }, { "name": "edition", "number": 14, "type": 14, "label": 1, "typeName": ".google.protobuf.Edition" }] }, { "name": "DescriptorProto", "field": [{ "name": "name", "number": 1, "type": 9, "label": 1 }, { "name": "field", "number": 2, "type": 11, "label": 3, "typeName": ".google.protobuf.FieldDescriptorProto" }, { "name": "extension", "number": 6, "type": 11, "label": 3, "typeName": ".google.protobuf.FieldDescriptorProto" }, { "name": "nested_type", "number": 3, "type": 11, "label": 3, "typeName": ".google.protobuf.DescriptorProto" }, { "name": "enum_type", "number": 4, "type": 11, "label": 3, "typeName": ".google.protobuf.EnumDescriptorProto" }, { "name": "extension_range", "number": 5, "type": 11, "label": 3, "typeName": ".google.protobuf.DescriptorProto.ExtensionRange" }, { "name": "oneof_decl", "number": 8, "type": 11, "label": 3, "typeName": ".google.protobuf.OneofDescriptorProto" }, { "name": "options", "number": 7, "type": 11, "label": 1, "typeName": ".google.protobuf.MessageOptions" }, { "name": "reserved_range", "number": 9, "type": 11, "label": 3, "typeName": ".google.protobuf.DescriptorProto.ReservedRange" }, { "name": "reserved_name", "number": 10, "type": 9, "label": 3 }, { "name": "visibility", "number": 11, "type": 14, "label": 1, "typeName": ".google.protobuf.SymbolVisibility" }], "nestedType": [{ "name": "ExtensionRange", "field": [{ "name": "start", "number": 1, "type": 5, "label": 1 }, { "name": "end", "number": 2, "type": 5, "label": 1 }, { "name": "options", "number": 3, "type": 11, "label": 1, "typeName": ".google.protobuf.ExtensionRangeOptions" }] }, { "name": "ReservedRange", "field": [{ "name": "start", "number": 1, "type": 5, "label": 1 }, { "name": "end", "number": 2, "type": 5, "label": 1 }] }] }, { "name": "ExtensionRangeOptions", "field": [{ "name": "uninterpreted_option", "number": 999, "type": 11, "label": 3, "typeName": ".google.protobuf.UninterpretedOption" }, { "name": "declaration", "number": 2, "type": 11, "label": 3, "typeName": ".google.protobuf.ExtensionRangeOptions.Declaration", "options": { "retention": 2 } }, { "name": "features", "number": 50, "type": 11, "label": 1, "typeName": ".google.protobuf.FeatureSet" }, { "name": "verification", "number": 3, "type": 14, "label": 1, "typeName": ".google.protobuf.ExtensionRangeOptions.VerificationState", "defaultValue": "UNVERIFIED", "options": { "retention": 2 } }], "nestedType": [{ "name": "Declaration", "field": [{ "name": "number", "number": 1, "type": 5, "label": 1 }, { "name": "full_name", "number": 2, "type": 9, "label": 1 }, { "name": "type", "number": 3, "type": 9, "label": 1 }, { "name": "reserved", "number": 5, "type": 8, "label": 1 }, { "name": "repeated", "number": 6, "type": 8, "label": 1 }] }], "enumType": [{ "name": "VerificationState", "value": [{ "name": "DECLARATION", "number": 0 }, { "name": "UNVERIFIED", "number": 1 }] }], "extensionRange": [{ "start": 1e3, "end": 536870912 }] }, { "name": "FieldDescriptorProto", "field": [{ "name": "name", "number": 1, "type": 9, "label": 1 }, { "name": "number", "number": 3, "type": 5, "label": 1 }, { "name": "label", "number": 4, "type": 14, "label": 1, "typeName": ".google.protobuf.FieldDescriptorProto.Label" }, { "name": "type", "number": 5, "type": 14, "label": 1, "typeName": ".google.protobuf.FieldDescriptorProto.Type" }, { "name": "type_name", "number": 6, "type": 9, "label": 1 }, { "name": "extendee", "number": 2, "type": 9, "label": 1 }, { "name": "default_value", "number": 7, "type": 9, "label": 1 }, { "name": "oneof_index", "number": 9, "type": 5, "label": 1 }, { "name": "json_name", "number": 10, "type": 9, "label": 1 }, { "name": "options", "number": 8, "type": 11, "label": 1, "typeName": ".google.protobuf.FieldOptions" }, { "name": "proto3_optional", "number": 17, "type": 8, "label": 1 }], "enumType": [{ "name": "Type", "value": [{ "name": "TYPE_DOUBLE", "number": 1 }, { "name": "TYPE_FLOAT", "number": 2 }, { "name": "TYPE_INT64", "number": 3 }, { "name": "TYPE_UINT64", "number": 4 }, { "name": "TYPE_INT32", "number": 5 }, { "name": "TYPE_FIXED64", "number": 6 }, { "name": "TYPE_FIXED32", "number": 7 }, { "name": "TYPE_BOOL", "number": 8 }, { "name": "TYPE_STRING", "number": 9 }, { "name": "TYPE_GROUP", "number": 10 }, { "name": "TYPE_MESSAGE", "number": 11 }, { "name": "TYPE_BYTES", "number": 12 }, { "name": "TYPE_UINT32", "number": 13 }, { "name": "TYPE_ENUM", "number": 14 }, { "name": "TYPE_SFIXED32", "number": 15 }, { "name": "TYPE_SFIXED64", "number": 16 }, { "name": "TYPE_SINT32", "number": 17 }, { "name": "TYPE_SINT64", "number": 18 }] }, { "name": "Label", "value": [{ "name": "LABEL_OPTIONAL", "number": 1 }, { "name": "LABEL_REPEATED", "number": 3 }, { "name": "LABEL_REQUIRED", "number": 2 }] }] }, { "name": "OneofDescriptorProto", "field": [{ "name": "name", "number": 1, "type": 9, "label": 1 }, { "name": "options", "number": 2, "type": 11, "label": 1, "typeName": ".google.protobuf.OneofOptions" }] }, { "name": "EnumDescriptorProto", "field": [{ "name": "name", "number": 1, "type": 9, "label": 1 }, { "name": "value", "number": 2, "type": 11, "label": 3, "typeName": ".google.protobuf.EnumValueDescriptorProto" }, { "name": "options", "number": 3, "type": 11, "label": 1, "typeName": ".google.protobuf.EnumOptions" }, { "name": "reserved_range", "number": 4, "type": 11, "label": 3, "typeName": ".google.protobuf.EnumDescriptorProto.EnumReservedRange" }, { "name": "reserved_name", "number": 5, "type": 9, "label": 3 }, { "name": "visibility", "number": 6, "type": 14, "label": 1, "typeName": ".google.protobuf.SymbolVisibility" }], "nestedType": [{ "name": "EnumReservedRange", "field": [{ "name": "start", "number": 1, "type": 5, "label": 1 }, { "name": "end", "number": 2, "type": 5, "label": 1 }] }] }, { "name": "EnumValueDescriptorProto", "field": [{ "name": "name", "number": 1, "type": 9, "label": 1 }, { "name": "number", "number": 2, "type": 5, "label": 1 }, { "name": "options", "number": 3, "type": 11, "label": 1, "typeName": ".google.protobuf.EnumValueOptions" }] }, { "name": "ServiceDescriptorProto", "field": [{ "name": "name", "number": 1, "type": 9, "label": 1 }, { "name": "method", "number": 2, "type": 11, "label": 3, "typeName": ".google.protobuf.MethodDescriptorProto" }, { "name": "options", "number": 3, "type": 11, "label": 1, "typeName": ".google.protobuf.ServiceOptions" }] }, { "name": "MethodDescriptorProto", "field": [{ "name": "name", "number": 1, "type": 9, "label": 1 }, { "name": "input_type", "number": 2, "type": 9, "label": 1 }, { "name": "output_type", "number": 3, "type": 9, "label": 1 }, { "name": "options", "number": 4, "type": 11, "label": 1, "typeName": ".google.protobuf.MethodOptions" }, { "name": "client_streaming", "number": 5, "type": 8, "label": 1, "defaultValue": "false" }, { "name": "server_streaming", "number": 6, "type": 8, "label": 1, "defaultValue": "false" }] }, { "name": "FileOptions", "field": [{ "name": "java_package", "number": 1, "type": 9, "label": 1 }, { "name": "java_outer_classname", "number": 8, "type": 9, "label": 1 }, { "name": "java_multiple_files", "number": 10, "type": 8, "label": 1, "defaultValue": "false" }, { "name": "java_generate_equals_and_hash", "number": 20, "type": 8, "label": 1, "options": { "deprecated": true } }, { "name": "java_string_check_utf8", "number": 27, "type": 8, "label": 1, "defaultValue": "false" }, { "name": "optimize_for", "number": 9, "type": 14, "label": 1, "typeName": ".google.protobuf.FileOptions.OptimizeMode", "defaultValue": "SPEED" }, { "name": "go_package", "number": 11, "type": 9, "label": 1 }, { "name": "cc_generic_services", "number": 16, "type": 8, "label": 1, "defaultValue": "false" }, { "name": "java_generic_services", "number": 17, "type": 8, "label": 1, "defaultValue": "false" }, { "name": "py_generic_services", "number": 18, "type": 8, "label": 1, "defaultValue": "false" }, { "name": "deprecated", "number": 23, "type": 8, "label": 1, "defaultValue": "false" }, { "name": "cc_enable_arenas", "number": 31, "type": 8, "label": 1, "defaultValue": "true" }, { "name": "objc_class_prefix", "number": 36, "type": 9, "label": 1 }, { "name": "csharp_namespace", "number": 37, "type": 9, "label": 1 }, { "name": "swift_prefix", "number": 39, "type": 9, "label": 1 }, { "name": "php_class_prefix", "number": 40, "type": 9, "label": 1 }, { "name": "php_namespace", "number": 41, "type": 9, "label": 1 }, { "name": "php_metadata_namespace", "number": 44, "type": 9, "label": 1 }, { "name": "ruby_package", "number": 45, "type": 9, "label": 1 }, { "name": "features", "number": 50, "type": 11, "label": 1, "typeName": ".google.protobuf.FeatureSet" }, { "name": "uninterpreted_option", "number": 999, "type": 11, "label": 3, "typeName": ".google.protobuf.UninterpretedOption" }], "enumType": [{ "name": "OptimizeMode", "value": [{ "name": "SPEED", "number": 1 }, { "name": "CODE_SIZE", "number": 2 }, { "name": "LITE_RUNTIME", "number": 3 }] }], "extensionRange": [{ "start": 1e3, "end": 536870912 }] }, { "name": "MessageOptions", "field": [{ "name": "message_set_wire_format", "number": 1, "type": 8, "label": 1, "defaultValue": "false" }, { "name": "no_standard_descriptor_accessor", "number": 2, "type": 8, "label": 1, "defaultValue": "false" }, { "name": "deprecated", "number": 3, "type": 8, "label": 1, "defaultValue": "false" }, { "name": "map_entry", "number": 7, "type": 8, "label": 1 }, { "name": "deprecated_legacy_json_field_conflicts", "number": 11, "type": 8, "label": 1, "options": { "deprecated": true } }, { "name": "features", "number": 12, "type": 11, "label": 1, "typeName": ".google.protobuf.FeatureSet" }, { "name": "uninterpreted_option", "number": 999, "type": 11, "label": 3, "typeName": ".google.protobuf.UninterpretedOption" }], "extensionRange": [{ "start": 1e3, "end": 536870912 }] }, { "name": "FieldOptions", "field": [{ "name": "ctype", "number": 1, "type": 14, "label": 1, "typeName": ".google.protobuf.FieldOptions.CType", "defaultValue": "STRING" }, { "name": "packed", "number": 2, "type": 8, "label": 1 }, { "name": "jstype", "number": 6, "type": 14, "label": 1, "typeName": ".google.protobuf.FieldOptions.JSType", "defaultValue": "JS_NORMAL" }, { "name": "lazy", "number": 5, "type": 8, "label": 1, "defaultValue": "false" }, { "name": "unverified_lazy", "number": 15, "type": 8, "label": 1, "defaultValue": "false" }, { "name": "deprecated", "number": 3, "type": 8, "label": 1, "defaultValue": "false" }, { "name": "weak", "number": 10, "type": 8, "label": 1, "defaultValue": "false", "options": { "deprecated": true } }, { "name": "debug_redact", "number": 16, "type": 8, "label": 1, "defaultValue": "false" }, { "name": "retention", "number": 17, "type": 14, "label": 1, "typeName": ".google.protobuf.FieldOptions.OptionRetention" }, { "name": "targets", "number": 19, "type": 14, "label": 3, "typeName": ".google.protobuf.FieldOptions.OptionTargetType" }, { "name": "edition_defaults", "number": 20, "type": 11, "label": 3, "typeName": ".google.protobuf.FieldOptions.EditionDefault" }, { "name": "features", "number": 21, "type": 11, "label": 1, "typeName": ".google.protobuf.FeatureSet" }, { "name": "feature_support", "number": 22, "type": 11, "label": 1, "typeName": ".google.protobuf.FieldOptions.FeatureSupport" }, { "name": "uninterpreted_option", "number": 999, "type": 11, "label": 3, "typeName": ".google.protobuf.UninterpretedOption" }], "nestedType": [{ "name": "EditionDefault", "field": [{ "name": "edition", "number": 3, "type": 14, "label": 1, "typeName": ".google.protobuf.Edition" }, { "name": "value", "number": 2, "type": 9, "label": 1 }] }, { "name": "FeatureSupport", "field": [{ "name": "edition_introduced", "number": 1, "type": 14, "label": 1, "typeName": ".google.protobuf.Edition" }, { "name": "edition_deprecated", "number": 2, "type": 14, "label": 1, "typeName": ".google.protobuf.Edition" }, { "name": "deprecation_warning", "number": 3, "type": 9, "label": 1 }, { "name": "edition_removed", "number": 4, "type": 14, "label": 1, "typeName": ".google.protobuf.Edition" }] }], "enumType": [{ "name": "CType", "value": [{ "name": "STRING", "number": 0 }, { "name": "CORD", "number": 1 }, { "name": "STRING_PIECE", "number": 2 }] }, { "name": "JSType", "value": [{ "name": "JS_NORMAL", "number": 0 }, { "name": "JS_STRING", "number": 1 }, { "name": "JS_NUMBER", "number": 2 }] }, { "name": "OptionRetention", "value": [{ "name": "RETENTION_UNKNOWN", "number": 0 }, { "name": "RETENTION_RUNTIME", "number": 1 }, { "name": "RETENTION_SOURCE", "number": 2 }] }, { "name": "OptionTargetType", "value": [{ "name": "TARGET_TYPE_UNKNOWN", "number": 0 }, { "name": "TARGET_TYPE_FILE", "number": 1 }, { "name": "TARGET_TYPE_EXTENSION_RANGE", "number": 2 }, { "name": "TARGET_TYPE_MESSAGE", "number": 3 }, { "name": "TARGET_TYPE_FIELD", "number": 4 }, { "name": "TARGET_TYPE_ONEOF", "number": 5 }, { "name": "TARGET_TYPE_ENUM", "number": 6 }, { "name": "TARGET_TYPE_ENUM_ENTRY", "number": 7 }, { "name": "TARGET_TYPE_SERVICE", "number": 8 }, { "name": "TARGET_TYPE_METHOD", "number": 9 }] }], "extensionRange": [{ "start": 1e3, "end": 536870912 }] }, { "name": "OneofOptions", "field": [{ "name": "features", "number": 1, "type": 11, "label": 1, "typeName": ".google.protobuf.FeatureSet" }, { "name": "uninterpreted_option", "number": 999, "type": 11, "label": 3, "typeName": ".google.protobuf.UninterpretedOption" }], "extensionRange": [{ "start": 1e3, "end": 536870912 }] }, { "name": "EnumOptions", "field": [{ "name": "allow_alias", "number": 2, "type": 8, "label": 1 }, { "name": "deprecated", "number": 3, "type": 8, "label": 1, "defaultValue": "false" }, { "name": "deprecated_legacy_json_field_conflicts", "number": 6, "type": 8, "label": 1, "options": { "deprecated": true } }, { "name": "features", "number": 7, "type": 11, "label": 1, "typeName": ".google.protobuf.FeatureSet" }, { "name": "uninterpreted_option", "number": 999, "type": 11, "label": 3, "typeName": ".google.protobuf.UninterpretedOption" }], "extensionRange": [{ "start": 1e3, "end": 536870912 }] }, { "name": "EnumValueOptions", "field": [{ "name": "deprecated", "number": 1, "type": 8, "label": 1, "defaultValue": "false" }, { "name": "features", "number": 2, "type": 11, "label": 1, "typeName": ".google.protobuf.FeatureSet" }, { "name": "debug_redact", "number": 3, "type": 8, "label": 1, "defaultValue": "false" }, { "name": "feature_support", "number": 4, "type": 11, "label": 1, "typeName": ".google.protobuf.FieldOptions.FeatureSupport" }, { "name": "uninterpreted_option", "number": 999, "type": 11, "label": 3, "typeName": ".google.protobuf.UninterpretedOption" }], "extensionRange": [{ "start": 1e3, "end": 536870912 }] }, { "name": "ServiceOptions", "field": [{ "name": "features", "number": 34, "type": 11, "label": 1, "typeName": ".google.protobuf.FeatureSet" }, { "name": "deprecated", "number": 33, "type": 8, "label": 1, "defaultValue": "false" }, { "name": "uninterpreted_option", "number": 999, "type": 11, "label": 3, "typeName": ".google.protobuf.UninterpretedOption" }], "extensionRange": [{ "start": 1e3, "end": 536870912 }] }, { "name": "MethodOptions", "field": [{ "name": "deprecated", "number": 33, "type": 8, "label": 1, "defaultValue": "false" }, { "name": "idempotency_level", "number": 34, "type": 14, "label": 1, "typeName": ".google.protobuf.MethodOptions.IdempotencyLevel", "defaultValue": "IDEMPOTENCY_UNKNOWN" }, { "name": "features", "number": 35, "type": 11, "label": 1, "typeName": ".google.protobuf.FeatureSet" }, { "name": "uninterpreted_option", "number": 999, "type": 11, "label": 3, "typeName": ".google.protobuf.UninterpretedOption" }], "enumType": [{ "name": "IdempotencyLevel", "value": [{ "name": "IDEMPOTENCY_UNKNOWN", "number": 0 }, { "name": "NO_SIDE_EFFECTS", "number": 1 }, { "name": "IDEMPOTENT", "number": 2 }] }], "extensionRange": [{ "start": 1e3, "end": 536870912 }] }, { "name": "UninterpretedOption", "field": [{ "name": "name", "number": 2, "type": 11, "label": 3, "typeName": ".google.protobuf.UninterpretedOption.NamePart" }, { "name": "identifier_value", "number": 3, "type": 9, "label": 1 }, { "name": "positive_int_value", "number": 4, "type": 4, "label": 1 }, { "name": "negative_int_value", "number": 5, "type": 3, "label": 1 }, { "name": "double_value", "number": 6, "type": 1, "label": 1 }, { "name": "string_value", "number": 7, "type": 12, "label": 1 }, { "name": "aggregate_value", "number": 8, "type": 9, "label": 1 }], "nestedType": [{ "name": "NamePart", "field": [{ "name": "name_part", "number": 1, "type": 9, "label": 2 }, { "name": "is_extension", "number": 2, "type": 8, "label": 2 }] }] }, { "name": "FeatureSet", "field": [{ "name": "field_presence", "number": 1, "type": 14, "label": 1, "typeName": ".google.protobuf.FeatureSet.FieldPresence", "options": { "retention": 1, "targets": [4, 1], "editionDefaults": [{ "value": "EXPLICIT", "edition": 900 }, { "value": "IMPLICIT", "edition": 999 }, { "value": "EXPLICIT", "edition": 1e3 }] } }, { "name": "enum_type", "number": 2, "type": 14, "label": 1, "typeName": ".google.protobuf.FeatureSet.EnumType", "options": { "retention": 1, "targets": [6, 1], "editionDefaults": [{ "value": "CLOSED", "edition": 900 }, { "value": "OPEN", "edition": 999 }] } }, { "name": "repeated_field_encoding", "number": 3, "type": 14, "label": 1, "typeName": ".google.protobuf.FeatureSet.RepeatedFieldEncoding", "options": { "retention": 1, "targets": [4, 1], "editionDefaults": [{ "value": "EXPANDED", "edition": 900 }, { "value": "PACKED", "edition": 999 }] } }, { "name": "utf8_validation", "number": 4, "type": 14, "label": 1, "typeName": ".google.protobuf.FeatureSet.Utf8Validation", "options": { "retention": 1, "targets": [4, 1], "editionDefaults": [{ "value": "NONE", "edition": 900 }, { "value": "VERIFY", "edition": 999 }] } }, { "name": "message_encoding", "number": 5, "type": 14, "label": 1, "typeName": ".google.protobuf.FeatureSet.MessageEncoding", "options": { "retention": 1, "targets": [4, 1], "editionDefaults": [{ "value": "LENGTH_PREFIXED", "edition": 900 }] } }, { "name": "json_format", "number": 6, "type": 14, "label": 1, "typeName": ".google.protobuf.FeatureSet.JsonFormat", "options": { "retention": 1, "targets": [3, 6, 1], "editionDefaults": [{ "value": "LEGACY_BEST_EFFORT", "edition": 900 }, { "value": "ALLOW", "edition": 999 }] } }, { "name": "enforce_naming_style", "number": 7, "type": 14, "label": 1, "typeName": ".google.protobuf.FeatureSet.EnforceNamingStyle", "options": { "retention": 2, "targets": [1, 2, 3, 4, 5, 6, 7, 8, 9], "editionDefaults": [{ "value": "STYLE_LEGACY", "edition": 900 }, { "value": "STYLE2024", "edition": 1001 }] } }, { "name": "default_symbol_visibility", "number": 8, "type": 14, "label": 1, "typeName": ".google.protobuf.FeatureSet.VisibilityFeature.DefaultSymbolVisibility", "options": { "retention": 2, "targets": [1], "editionDefaults": [{ "value": "EXPORT_ALL", "edition": 900 }, { "value": "EXPORT_TOP_LEVEL", "edition": 1001 }] } }], "nestedType": [{ "name": "VisibilityFeature", "enumType": [{ "name": "DefaultSymbolVisibility", "value": [{ "name": "DEFAULT_SYMBOL_VISIBILITY_UNKNOWN", "number": 0 }, { "name": "EXPORT_ALL", "number": 1 }, { "name": "EXPORT_TOP_LEVEL", "number": 2 }, { "name": "LOCAL_ALL", "number": 3 }, { "name": "STRICT", "number": 4 }] }] }], "enumType": [{ "name": "FieldPresence", "value": [{ "name": "FIELD_PRESENCE_UNKNOWN", "number": 0 }, { "name": "EXPLICIT", "number": 1 }, { "name": "IMPLICIT", "number": 2 }, { "name": "LEGACY_REQUIRED", "number": 3 }] }, { "name": "EnumType", "value": [{ "name": "ENUM_TYPE_UNKNOWN", "number": 0 }, { "name": "OPEN", "number": 1 }, { "name": "CLOSED", "number": 2 }] }, { "name": "RepeatedFieldEncoding", "value": [{ "name": "REPEATED_FIELD_ENCODING_UNKNOWN", "number": 0 }, { "name": "PACKED", "number": 1 }, { "name": "EXPANDED", "number": 2 }] }, { "name": "Utf8Validation", "value": [{ "name": "UTF8_VALIDATION_UNKNOWN", "number": 0 }, { "name": "VERIFY", "number": 2 }, { "name": "NONE", "number": 3 }] }, { "name": "MessageEncoding", "value": [{ "name": "MESSAGE_ENCODING_UNKNOWN", "number": 0 }, { "name": "LENGTH_PREFIXED", "number": 1 }, { "name": "DELIMITED", "number": 2 }] }, { "name": "JsonFormat", "value": [{ "name": "JSON_FORMAT_UNKNOWN", "number": 0 }, { "name": "ALLOW", "number": 1 }, { "name": "LEGACY_BEST_EFFORT", "number": 2 }] }, { "name": "EnforceNamingStyle", "value": [{ "name": "ENFORCE_NAMING_STYLE_UNKNOWN", "number": 0 }, { "name": "STYLE2024", "number": 1 }, { "name": "STYLE_LEGACY", "number": 2 }] }], "extensionRange": [{ "start": 1e3, "end": 9995 }, { "start": 9995, "end": 1e4 }, { "start": 1e4, "end": 10001 }] }, { "name": "FeatureSetDefaults", "field": [{ "name": "defaults", "number": 1, "type": 11, "label": 3, "typeName": ".google.protobuf.FeatureSetDefaults.FeatureSetEditionDefault" }, { "name": "minimum_edition", "number": 4, "type": 14, "label": 1, "typeName": ".google.protobuf.Edition" }, { "name": "maximum_edition", "number": 5, "type": 14, "label": 1, "typeName": ".google.protobuf.Edition" }], "nestedType": [{ "name": "FeatureSetEditionDefault", "field": [{ "name": "edition", "number": 3, "type": 14, "label": 1, "typeName": ".google.protobuf.Edition" }, { "name": "overridable_features", "number": 4, "type": 11, "label": 1, "typeName": ".google.protobuf.FeatureSet" }, { "name": "fixed_features", "number": 5, "type": 11, "label": 1, "typeName": ".google.protobuf.FeatureSet" }] }] }, { "name": "SourceCodeInfo", "field": [{ "name": "location", "number": 1, "type": 11, "label": 3, "typeName": ".google.protobuf.SourceCodeInfo.Location" }], "nestedType": [{ "name": "Location", "field": [{ "name": "path", "number": 1, "type": 5, "label": 3, "options": { "packed": true } }, { "name": "span", "number": 2, "type": 5, "label": 3, "options": { "packed": true } }, { "name": "leading_comments", "number": 3, "type": 9, "label": 1 }, { "name": "trailing_comments", "number": 4, "type": 9, "label": 1 }, { "name": "leading_detached_comments", "number": 6, "type": 9, "label": 3 }] }], "extensionRange": [{ "start": 536e6, "end": 536000001 }] }, { "name": "GeneratedCodeInfo", "field": [{ "name": "annotation", "number": 1, "type": 11, "label": 3, "typeName": ".google.protobuf.GeneratedCodeInfo.Annotation" }], "nestedType": [{ "name": "Annotation", "field": [{ "name": "path", "number": 1, "type": 5, "label": 3, "options": { "packed": true } }, { "name": "source_file", "number": 2, "type": 9, "label": 1 }, { "name": "begin", "number": 3, "type": 5, "label": 1 }, { "name": "end", "number": 4, "type": 5, "label": 1 }, { "name": "semantic", "number": 5, "type": 14, "label": 1, "typeName": ".google.protobuf.GeneratedCodeInfo.Annotation.Semantic" }], "enumType": [{ "name": "Semantic", "value": [{ "name": "NONE", "number": 0 }, { "name": "SET", "number": 1 }, { "name": "ALIAS", "number": 2 }] }] }] }], "enumType": [{ "name": "Edition", "value": [{ "name": "EDITION_UNKNOWN", "number": 0 }, { "name": "EDITION_LEGACY", "number": 900 }, { "name": "EDITION_PROTO2", "number": 998 }, { "name": "EDITION_PROTO3", "number": 999 }, { "name": "EDITION_2023", "number": 1e3 }, { "name": "EDITION_2024", "number": 1001 }, { "name": "EDITION_UNSTABLE", "number": 9999 }, { "name": "EDITION_1_TEST_ONLY", "number": 1 }, { "name": "EDITION_2_TEST_ONLY", "number": 2 }, { "name": "EDITION_99997_TEST_ONLY", "number": 99997 }, { "name": "EDITION_99998_TEST_ONLY", "number": 99998 }, { "name": "EDITION_99999_TEST_ONLY", "number": 99999 }, { "name": "EDITION_MAX", "number": 2147483647 }] }, { "name": "SymbolVisibility", "value": [{ "name": "VISIBILITY_UNSET", "number": 0 }, { "name": "VISIBILITY_LOCAL", "number": 1 }, { "name": "VISIBILITY_EXPORT", "number": 2 }] }] });
    FileDescriptorProtoSchema = /* @__PURE__ */ messageDesc(file_google_protobuf_descriptor, 1);
    (function(ExtensionRangeOptions_VerificationState2) {
      ExtensionRangeOptions_VerificationState2[ExtensionRangeOptions_VerificationState2["DECLARATION"] = 0] = "DECLARATION";
      ExtensionRangeOptions_VerificationState2[ExtensionRangeOptions_VerificationState2["UNVERIFIED"] = 1] = "UNVERIFIED";
    })(ExtensionRangeOptions_VerificationState || (ExtensionRangeOptions_VerificationState = {}));
    (function(FieldDescriptorProto_Type2) {
      FieldDescriptorProto_Type2[FieldDescriptorProto_Type2["DOUBLE"] = 1] = "DOUBLE";
      FieldDescriptorProto_Type2[FieldDescriptorProto_Type2["FLOAT"] = 2] = "FLOAT";
      FieldDescriptorProto_Type2[FieldDescriptorProto_Type2["INT64"] = 3] = "INT64";
      FieldDescriptorProto_Type2[FieldDescriptorProto_Type2["UINT64"] = 4] = "UINT64";
      FieldDescriptorProto_Type2[FieldDescriptorProto_Type2["INT32"] = 5] = "INT32";
      FieldDescriptorProto_Type2[FieldDescriptorProto_Type2["FIXED64"] = 6] = "FIXED64";
      FieldDescriptorProto_Type2[FieldDescriptorProto_Type2["FIXED32"] = 7] = "FIXED32";
      FieldDescriptorProto_Type2[FieldDescriptorProto_Type2["BOOL"] = 8] = "BOOL";
      FieldDescriptorProto_Type2[FieldDescriptorProto_Type2["STRING"] = 9] = "STRING";
      FieldDescriptorProto_Type2[FieldDescriptorProto_Type2["GROUP"] = 10] = "GROUP";
      FieldDescriptorProto_Type2[FieldDescriptorProto_Type2["MESSAGE"] = 11] = "MESSAGE";
      FieldDescriptorProto_Type2[FieldDescriptorProto_Type2["BYTES"] = 12] = "BYTES";
      FieldDescriptorProto_Type2[FieldDescriptorProto_Type2["UINT32"] = 13] = "UINT32";
      FieldDescriptorProto_Type2[FieldDescriptorProto_Type2["ENUM"] = 14] = "ENUM";
      FieldDescriptorProto_Type2[FieldDescriptorProto_Type2["SFIXED32"] = 15] = "SFIXED32";
      FieldDescriptorProto_Type2[FieldDescriptorProto_Type2["SFIXED64"] = 16] = "SFIXED64";
      FieldDescriptorProto_Type2[FieldDescriptorProto_Type2["SINT32"] = 17] = "SINT32";
      FieldDescriptorProto_Type2[FieldDescriptorProto_Type2["SINT64"] = 18] = "SINT64";
    })(FieldDescriptorProto_Type || (FieldDescriptorProto_Type = {}));
    (function(FieldDescriptorProto_Label2) {
      FieldDescriptorProto_Label2[FieldDescriptorProto_Label2["OPTIONAL"] = 1] = "OPTIONAL";
      FieldDescriptorProto_Label2[FieldDescriptorProto_Label2["REPEATED"] = 3] = "REPEATED";
      FieldDescriptorProto_Label2[FieldDescriptorProto_Label2["REQUIRED"] = 2] = "REQUIRED";
    })(FieldDescriptorProto_Label || (FieldDescriptorProto_Label = {}));
    (function(FileOptions_OptimizeMode2) {
      FileOptions_OptimizeMode2[FileOptions_OptimizeMode2["SPEED"] = 1] = "SPEED";
      FileOptions_OptimizeMode2[FileOptions_OptimizeMode2["CODE_SIZE"] = 2] = "CODE_SIZE";
      FileOptions_OptimizeMode2[FileOptions_OptimizeMode2["LITE_RUNTIME"] = 3] = "LITE_RUNTIME";
    })(FileOptions_OptimizeMode || (FileOptions_OptimizeMode = {}));
    (function(FieldOptions_CType2) {
      FieldOptions_CType2[FieldOptions_CType2["STRING"] = 0] = "STRING";
      FieldOptions_CType2[FieldOptions_CType2["CORD"] = 1] = "CORD";
      FieldOptions_CType2[FieldOptions_CType2["STRING_PIECE"] = 2] = "STRING_PIECE";
    })(FieldOptions_CType || (FieldOptions_CType = {}));
    (function(FieldOptions_JSType2) {
      FieldOptions_JSType2[FieldOptions_JSType2["JS_NORMAL"] = 0] = "JS_NORMAL";
      FieldOptions_JSType2[FieldOptions_JSType2["JS_STRING"] = 1] = "JS_STRING";
      FieldOptions_JSType2[FieldOptions_JSType2["JS_NUMBER"] = 2] = "JS_NUMBER";
    })(FieldOptions_JSType || (FieldOptions_JSType = {}));
    (function(FieldOptions_OptionRetention2) {
      FieldOptions_OptionRetention2[FieldOptions_OptionRetention2["RETENTION_UNKNOWN"] = 0] = "RETENTION_UNKNOWN";
      FieldOptions_OptionRetention2[FieldOptions_OptionRetention2["RETENTION_RUNTIME"] = 1] = "RETENTION_RUNTIME";
      FieldOptions_OptionRetention2[FieldOptions_OptionRetention2["RETENTION_SOURCE"] = 2] = "RETENTION_SOURCE";
    })(FieldOptions_OptionRetention || (FieldOptions_OptionRetention = {}));
    (function(FieldOptions_OptionTargetType2) {
      FieldOptions_OptionTargetType2[FieldOptions_OptionTargetType2["TARGET_TYPE_UNKNOWN"] = 0] = "TARGET_TYPE_UNKNOWN";
      FieldOptions_OptionTargetType2[FieldOptions_OptionTargetType2["TARGET_TYPE_FILE"] = 1] = "TARGET_TYPE_FILE";
      FieldOptions_OptionTargetType2[FieldOptions_OptionTargetType2["TARGET_TYPE_EXTENSION_RANGE"] = 2] = "TARGET_TYPE_EXTENSION_RANGE";
      FieldOptions_OptionTargetType2[FieldOptions_OptionTargetType2["TARGET_TYPE_MESSAGE"] = 3] = "TARGET_TYPE_MESSAGE";
      FieldOptions_OptionTargetType2[FieldOptions_OptionTargetType2["TARGET_TYPE_FIELD"] = 4] = "TARGET_TYPE_FIELD";
      FieldOptions_OptionTargetType2[FieldOptions_OptionTargetType2["TARGET_TYPE_ONEOF"] = 5] = "TARGET_TYPE_ONEOF";
      FieldOptions_OptionTargetType2[FieldOptions_OptionTargetType2["TARGET_TYPE_ENUM"] = 6] = "TARGET_TYPE_ENUM";
      FieldOptions_OptionTargetType2[FieldOptions_OptionTargetType2["TARGET_TYPE_ENUM_ENTRY"] = 7] = "TARGET_TYPE_ENUM_ENTRY";
      FieldOptions_OptionTargetType2[FieldOptions_OptionTargetType2["TARGET_TYPE_SERVICE"] = 8] = "TARGET_TYPE_SERVICE";
      FieldOptions_OptionTargetType2[FieldOptions_OptionTargetType2["TARGET_TYPE_METHOD"] = 9] = "TARGET_TYPE_METHOD";
    })(FieldOptions_OptionTargetType || (FieldOptions_OptionTargetType = {}));
    (function(MethodOptions_IdempotencyLevel2) {
      MethodOptions_IdempotencyLevel2[MethodOptions_IdempotencyLevel2["IDEMPOTENCY_UNKNOWN"] = 0] = "IDEMPOTENCY_UNKNOWN";
      MethodOptions_IdempotencyLevel2[MethodOptions_IdempotencyLevel2["NO_SIDE_EFFECTS"] = 1] = "NO_SIDE_EFFECTS";
      MethodOptions_IdempotencyLevel2[MethodOptions_IdempotencyLevel2["IDEMPOTENT"] = 2] = "IDEMPOTENT";
    })(MethodOptions_IdempotencyLevel || (MethodOptions_IdempotencyLevel = {}));
    (function(FeatureSet_VisibilityFeature_DefaultSymbolVisibility2) {
      FeatureSet_VisibilityFeature_DefaultSymbolVisibility2[FeatureSet_VisibilityFeature_DefaultSymbolVisibility2["DEFAULT_SYMBOL_VISIBILITY_UNKNOWN"] = 0] = "DEFAULT_SYMBOL_VISIBILITY_UNKNOWN";
      FeatureSet_VisibilityFeature_DefaultSymbolVisibility2[FeatureSet_VisibilityFeature_DefaultSymbolVisibility2["EXPORT_ALL"] = 1] = "EXPORT_ALL";
      FeatureSet_VisibilityFeature_DefaultSymbolVisibility2[FeatureSet_VisibilityFeature_DefaultSymbolVisibility2["EXPORT_TOP_LEVEL"] = 2] = "EXPORT_TOP_LEVEL";
      FeatureSet_VisibilityFeature_DefaultSymbolVisibility2[FeatureSet_VisibilityFeature_DefaultSymbolVisibility2["LOCAL_ALL"] = 3] = "LOCAL_ALL";
      FeatureSet_VisibilityFeature_DefaultSymbolVisibility2[FeatureSet_VisibilityFeature_DefaultSymbolVisibility2["STRICT"] = 4] = "STRICT";
    })(FeatureSet_VisibilityFeature_DefaultSymbolVisibility || (FeatureSet_VisibilityFeature_DefaultSymbolVisibility = {}));
    (function(FeatureSet_FieldPresence2) {
      FeatureSet_FieldPresence2[FeatureSet_FieldPresence2["FIELD_PRESENCE_UNKNOWN"] = 0] = "FIELD_PRESENCE_UNKNOWN";
      FeatureSet_FieldPresence2[FeatureSet_FieldPresence2["EXPLICIT"] = 1] = "EXPLICIT";
      FeatureSet_FieldPresence2[FeatureSet_FieldPresence2["IMPLICIT"] = 2] = "IMPLICIT";
      FeatureSet_FieldPresence2[FeatureSet_FieldPresence2["LEGACY_REQUIRED"] = 3] = "LEGACY_REQUIRED";
    })(FeatureSet_FieldPresence || (FeatureSet_FieldPresence = {}));
    (function(FeatureSet_EnumType2) {
      FeatureSet_EnumType2[FeatureSet_EnumType2["ENUM_TYPE_UNKNOWN"] = 0] = "ENUM_TYPE_UNKNOWN";
      FeatureSet_EnumType2[FeatureSet_EnumType2["OPEN"] = 1] = "OPEN";
      FeatureSet_EnumType2[FeatureSet_EnumType2["CLOSED"] = 2] = "CLOSED";
    })(FeatureSet_EnumType || (FeatureSet_EnumType = {}));
    (function(FeatureSet_RepeatedFieldEncoding2) {
      FeatureSet_RepeatedFieldEncoding2[FeatureSet_RepeatedFieldEncoding2["REPEATED_FIELD_ENCODING_UNKNOWN"] = 0] = "REPEATED_FIELD_ENCODING_UNKNOWN";
      FeatureSet_RepeatedFieldEncoding2[FeatureSet_RepeatedFieldEncoding2["PACKED"] = 1] = "PACKED";
      FeatureSet_RepeatedFieldEncoding2[FeatureSet_RepeatedFieldEncoding2["EXPANDED"] = 2] = "EXPANDED";
    })(FeatureSet_RepeatedFieldEncoding || (FeatureSet_RepeatedFieldEncoding = {}));
    (function(FeatureSet_Utf8Validation2) {
      FeatureSet_Utf8Validation2[FeatureSet_Utf8Validation2["UTF8_VALIDATION_UNKNOWN"] = 0] = "UTF8_VALIDATION_UNKNOWN";
      FeatureSet_Utf8Validation2[FeatureSet_Utf8Validation2["VERIFY"] = 2] = "VERIFY";
      FeatureSet_Utf8Validation2[FeatureSet_Utf8Validation2["NONE"] = 3] = "NONE";
    })(FeatureSet_Utf8Validation || (FeatureSet_Utf8Validation = {}));
    (function(FeatureSet_MessageEncoding2) {
      FeatureSet_MessageEncoding2[FeatureSet_MessageEncoding2["MESSAGE_ENCODING_UNKNOWN"] = 0] = "MESSAGE_ENCODING_UNKNOWN";
      FeatureSet_MessageEncoding2[FeatureSet_MessageEncoding2["LENGTH_PREFIXED"] = 1] = "LENGTH_PREFIXED";
      FeatureSet_MessageEncoding2[FeatureSet_MessageEncoding2["DELIMITED"] = 2] = "DELIMITED";
    })(FeatureSet_MessageEncoding || (FeatureSet_MessageEncoding = {}));
    (function(FeatureSet_JsonFormat2) {
      FeatureSet_JsonFormat2[FeatureSet_JsonFormat2["JSON_FORMAT_UNKNOWN"] = 0] = "JSON_FORMAT_UNKNOWN";
      FeatureSet_JsonFormat2[FeatureSet_JsonFormat2["ALLOW"] = 1] = "ALLOW";
      FeatureSet_JsonFormat2[FeatureSet_JsonFormat2["LEGACY_BEST_EFFORT"] = 2] = "LEGACY_BEST_EFFORT";
    })(FeatureSet_JsonFormat || (FeatureSet_JsonFormat = {}));
    (function(FeatureSet_EnforceNamingStyle2) {
      FeatureSet_EnforceNamingStyle2[FeatureSet_EnforceNamingStyle2["ENFORCE_NAMING_STYLE_UNKNOWN"] = 0] = "ENFORCE_NAMING_STYLE_UNKNOWN";
      FeatureSet_EnforceNamingStyle2[FeatureSet_EnforceNamingStyle2["STYLE2024"] = 1] = "STYLE2024";
      FeatureSet_EnforceNamingStyle2[FeatureSet_EnforceNamingStyle2["STYLE_LEGACY"] = 2] = "STYLE_LEGACY";
    })(FeatureSet_EnforceNamingStyle || (FeatureSet_EnforceNamingStyle = {}));
    (function(GeneratedCodeInfo_Annotation_Semantic2) {
      GeneratedCodeInfo_Annotation_Semantic2[GeneratedCodeInfo_Annotation_Semantic2["NONE"] = 0] = "NONE";
      GeneratedCodeInfo_Annotation_Semantic2[GeneratedCodeInfo_Annotation_Semantic2["SET"] = 1] = "SET";
      GeneratedCodeInfo_Annotation_Semantic2[GeneratedCodeInfo_Annotation_Semantic2["ALIAS"] = 2] = "ALIAS";
    })(GeneratedCodeInfo_Annotation_Semantic || (GeneratedCodeInfo_Annotation_Semantic = {}));
    (function(Edition2) {
      Edition2[Edition2["EDITION_UNKNOWN"] = 0] = "EDITION_UNKNOWN";
      Edition2[Edition2["EDITION_LEGACY"] = 900] = "EDITION_LEGACY";
      Edition2[Edition2["EDITION_PROTO2"] = 998] = "EDITION_PROTO2";
      Edition2[Edition2["EDITION_PROTO3"] = 999] = "EDITION_PROTO3";
      Edition2[Edition2["EDITION_2023"] = 1e3] = "EDITION_2023";
      Edition2[Edition2["EDITION_2024"] = 1001] = "EDITION_2024";
      Edition2[Edition2["EDITION_UNSTABLE"] = 9999] = "EDITION_UNSTABLE";
      Edition2[Edition2["EDITION_1_TEST_ONLY"] = 1] = "EDITION_1_TEST_ONLY";
      Edition2[Edition2["EDITION_2_TEST_ONLY"] = 2] = "EDITION_2_TEST_ONLY";
      Edition2[Edition2["EDITION_99997_TEST_ONLY"] = 99997] = "EDITION_99997_TEST_ONLY";
      Edition2[Edition2["EDITION_99998_TEST_ONLY"] = 99998] = "EDITION_99998_TEST_ONLY";
      Edition2[Edition2["EDITION_99999_TEST_ONLY"] = 99999] = "EDITION_99999_TEST_ONLY";
      Edition2[Edition2["EDITION_MAX"] = 2147483647] = "EDITION_MAX";
    })(Edition || (Edition = {}));
    (function(SymbolVisibility2) {
      SymbolVisibility2[SymbolVisibility2["VISIBILITY_UNSET"] = 0] = "VISIBILITY_UNSET";
      SymbolVisibility2[SymbolVisibility2["VISIBILITY_LOCAL"] = 1] = "VISIBILITY_LOCAL";
      SymbolVisibility2[SymbolVisibility2["VISIBILITY_EXPORT"] = 2] = "VISIBILITY_EXPORT";
    })(SymbolVisibility || (SymbolVisibility = {}));
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/from-binary.js
function makeReadOptions(options) {
  return options ? Object.assign(Object.assign({}, readDefaults), options) : readDefaults;
}
function fromBinary(schema, bytes2, options) {
  const msg = reflect(schema, void 0, false);
  readMessage(msg, new BinaryReader(bytes2), makeReadOptions(options), false, bytes2.byteLength);
  return msg.message;
}
function readMessage(message, reader, options, delimited, lengthOrDelimitedFieldNo) {
  var _a;
  const end2 = delimited ? reader.len : reader.pos + lengthOrDelimitedFieldNo;
  let fieldNo;
  let wireType;
  const unknownFields = (_a = message.getUnknown()) !== null && _a !== void 0 ? _a : [];
  while (reader.pos < end2) {
    [fieldNo, wireType] = reader.tag();
    if (delimited && wireType == WireType.EndGroup) {
      break;
    }
    const field = message.findNumber(fieldNo);
    if (!field) {
      const data = reader.skip(wireType, fieldNo);
      if (options.readUnknownFields) {
        unknownFields.push({ no: fieldNo, wireType, data });
      }
      continue;
    }
    readField(message, reader, field, wireType, options);
  }
  if (delimited) {
    if (wireType != WireType.EndGroup || fieldNo !== lengthOrDelimitedFieldNo) {
      throw new Error("invalid end group tag");
    }
  }
  if (unknownFields.length > 0) {
    message.setUnknown(unknownFields);
  }
}
function readField(message, reader, field, wireType, options) {
  var _a;
  switch (field.fieldKind) {
    case "scalar":
      message.set(field, readScalar(reader, field.scalar));
      break;
    case "enum":
      const val = readScalar(reader, ScalarType.INT32);
      if (field.enum.open) {
        message.set(field, val);
      } else {
        const ok = field.enum.values.some((v) => v.number === val);
        if (ok) {
          message.set(field, val);
        } else if (options.readUnknownFields) {
          const bytes2 = [];
          varint32write(val, bytes2);
          const unknownFields = (_a = message.getUnknown()) !== null && _a !== void 0 ? _a : [];
          unknownFields.push({
            no: field.number,
            wireType,
            data: new Uint8Array(bytes2)
          });
          message.setUnknown(unknownFields);
        }
      }
      break;
    case "message":
      message.set(field, readMessageField(reader, options, field, message.get(field)));
      break;
    case "list":
      readListField(reader, wireType, message.get(field), options);
      break;
    case "map":
      readMapEntry(reader, message.get(field), options);
      break;
  }
}
function readMapEntry(reader, map, options) {
  const field = map.field();
  let key;
  let val;
  const len = reader.uint32();
  const end2 = reader.pos + len;
  while (reader.pos < end2) {
    const [fieldNo] = reader.tag();
    switch (fieldNo) {
      case 1:
        key = readScalar(reader, field.mapKey);
        break;
      case 2:
        switch (field.mapKind) {
          case "scalar":
            val = readScalar(reader, field.scalar);
            break;
          case "enum":
            val = reader.int32();
            break;
          case "message":
            val = readMessageField(reader, options, field);
            break;
        }
        break;
    }
  }
  if (key === void 0) {
    key = scalarZeroValue(field.mapKey, false);
  }
  if (val === void 0) {
    switch (field.mapKind) {
      case "scalar":
        val = scalarZeroValue(field.scalar, false);
        break;
      case "enum":
        val = field.enum.values[0].number;
        break;
      case "message":
        val = reflect(field.message, void 0, false);
        break;
    }
  }
  map.set(key, val);
}
function readListField(reader, wireType, list, options) {
  var _a;
  const field = list.field();
  if (field.listKind === "message") {
    list.add(readMessageField(reader, options, field));
    return;
  }
  const scalarType = (_a = field.scalar) !== null && _a !== void 0 ? _a : ScalarType.INT32;
  const packed = wireType == WireType.LengthDelimited && scalarType != ScalarType.STRING && scalarType != ScalarType.BYTES;
  if (!packed) {
    list.add(readScalar(reader, scalarType));
    return;
  }
  const e = reader.uint32() + reader.pos;
  while (reader.pos < e) {
    list.add(readScalar(reader, scalarType));
  }
}
function readMessageField(reader, options, field, mergeMessage) {
  const delimited = field.delimitedEncoding;
  const message = mergeMessage !== null && mergeMessage !== void 0 ? mergeMessage : reflect(field.message, void 0, false);
  readMessage(message, reader, options, delimited, delimited ? field.number : reader.uint32());
  return message;
}
function readScalar(reader, type) {
  switch (type) {
    case ScalarType.STRING:
      return reader.string();
    case ScalarType.BOOL:
      return reader.bool();
    case ScalarType.DOUBLE:
      return reader.double();
    case ScalarType.FLOAT:
      return reader.float();
    case ScalarType.INT32:
      return reader.int32();
    case ScalarType.INT64:
      return reader.int64();
    case ScalarType.UINT64:
      return reader.uint64();
    case ScalarType.FIXED64:
      return reader.fixed64();
    case ScalarType.BYTES:
      return reader.bytes();
    case ScalarType.FIXED32:
      return reader.fixed32();
    case ScalarType.SFIXED32:
      return reader.sfixed32();
    case ScalarType.SFIXED64:
      return reader.sfixed64();
    case ScalarType.SINT64:
      return reader.sint64();
    case ScalarType.UINT32:
      return reader.uint32();
    case ScalarType.SINT32:
      return reader.sint32();
  }
}
var readDefaults;
var init_from_binary = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/from-binary.js"() {
    init_descriptors();
    init_scalar();
    init_reflect();
    init_binary_encoding();
    init_varint();
    readDefaults = {
      readUnknownFields: true
    };
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/codegenv2/file.js
function fileDesc(b64, imports) {
  var _a;
  const root = fromBinary(FileDescriptorProtoSchema, base64Decode(b64));
  root.messageType.forEach(restoreJsonNames);
  root.dependency = (_a = imports === null || imports === void 0 ? void 0 : imports.map((f) => f.proto.name)) !== null && _a !== void 0 ? _a : [];
  const reg = createFileRegistry(root, (protoFileName) => imports === null || imports === void 0 ? void 0 : imports.find((f) => f.proto.name === protoFileName));
  return reg.getFile(root.name);
}
var init_file = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/codegenv2/file.js"() {
    init_base64_encoding();
    init_descriptor_pb();
    init_registry();
    init_restore_json_names();
    init_from_binary();
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/to-binary.js
function makeWriteOptions(options) {
  return options ? Object.assign(Object.assign({}, writeDefaults), options) : writeDefaults;
}
function toBinary(schema, message, options) {
  return writeFields(new BinaryWriter(), makeWriteOptions(options), reflect(schema, message)).finish();
}
function writeFields(writer, opts, msg) {
  var _a;
  for (const f of msg.sortedFields) {
    if (!msg.isSet(f)) {
      if (f.presence == LEGACY_REQUIRED2) {
        throw new Error(`cannot encode ${f} to binary: required field not set`);
      }
      continue;
    }
    writeField(writer, opts, msg, f);
  }
  if (opts.writeUnknownFields) {
    for (const { no, wireType, data } of (_a = msg.getUnknown()) !== null && _a !== void 0 ? _a : []) {
      writer.tag(no, wireType).raw(data);
    }
  }
  return writer;
}
function writeField(writer, opts, msg, field) {
  var _a;
  switch (field.fieldKind) {
    case "scalar":
    case "enum":
      writeScalar(writer, msg.desc.typeName, field.name, (_a = field.scalar) !== null && _a !== void 0 ? _a : ScalarType.INT32, field.number, msg.get(field));
      break;
    case "list":
      writeListField(writer, opts, field, msg.get(field));
      break;
    case "message":
      writeMessageField(writer, opts, field, msg.get(field));
      break;
    case "map":
      for (const [key, val] of msg.get(field)) {
        writeMapEntry(writer, opts, field, key, val);
      }
      break;
  }
}
function writeScalar(writer, msgName, fieldName, scalarType, fieldNo, value) {
  writeScalarValue(writer.tag(fieldNo, writeTypeOfScalar(scalarType)), msgName, fieldName, scalarType, value);
}
function writeMessageField(writer, opts, field, message) {
  if (field.delimitedEncoding) {
    writeFields(writer.tag(field.number, WireType.StartGroup), opts, message).tag(field.number, WireType.EndGroup);
  } else {
    writeFields(writer.tag(field.number, WireType.LengthDelimited).fork(), opts, message).join();
  }
}
function writeListField(writer, opts, field, list) {
  var _a;
  if (field.listKind == "message") {
    for (const item of list) {
      writeMessageField(writer, opts, field, item);
    }
    return;
  }
  const scalarType = (_a = field.scalar) !== null && _a !== void 0 ? _a : ScalarType.INT32;
  if (field.packed) {
    if (!list.size) {
      return;
    }
    writer.tag(field.number, WireType.LengthDelimited).fork();
    for (const item of list) {
      writeScalarValue(writer, field.parent.typeName, field.name, scalarType, item);
    }
    writer.join();
    return;
  }
  for (const item of list) {
    writeScalar(writer, field.parent.typeName, field.name, scalarType, field.number, item);
  }
}
function writeMapEntry(writer, opts, field, key, value) {
  var _a;
  writer.tag(field.number, WireType.LengthDelimited).fork();
  writeScalar(writer, field.parent.typeName, field.name, field.mapKey, 1, key);
  switch (field.mapKind) {
    case "scalar":
    case "enum":
      writeScalar(writer, field.parent.typeName, field.name, (_a = field.scalar) !== null && _a !== void 0 ? _a : ScalarType.INT32, 2, value);
      break;
    case "message":
      writeFields(writer.tag(2, WireType.LengthDelimited).fork(), opts, value).join();
      break;
  }
  writer.join();
}
function writeScalarValue(writer, msgName, fieldName, type, value) {
  try {
    switch (type) {
      case ScalarType.STRING:
        writer.string(value);
        break;
      case ScalarType.BOOL:
        writer.bool(value);
        break;
      case ScalarType.DOUBLE:
        writer.double(value);
        break;
      case ScalarType.FLOAT:
        writer.float(value);
        break;
      case ScalarType.INT32:
        writer.int32(value);
        break;
      case ScalarType.INT64:
        writer.int64(value);
        break;
      case ScalarType.UINT64:
        writer.uint64(value);
        break;
      case ScalarType.FIXED64:
        writer.fixed64(value);
        break;
      case ScalarType.BYTES:
        writer.bytes(value);
        break;
      case ScalarType.FIXED32:
        writer.fixed32(value);
        break;
      case ScalarType.SFIXED32:
        writer.sfixed32(value);
        break;
      case ScalarType.SFIXED64:
        writer.sfixed64(value);
        break;
      case ScalarType.SINT64:
        writer.sint64(value);
        break;
      case ScalarType.UINT32:
        writer.uint32(value);
        break;
      case ScalarType.SINT32:
        writer.sint32(value);
        break;
    }
  } catch (e) {
    if (e instanceof Error) {
      throw new Error(`cannot encode field ${msgName}.${fieldName} to binary: ${e.message}`);
    }
    throw e;
  }
}
function writeTypeOfScalar(type) {
  switch (type) {
    case ScalarType.BYTES:
    case ScalarType.STRING:
      return WireType.LengthDelimited;
    case ScalarType.DOUBLE:
    case ScalarType.FIXED64:
    case ScalarType.SFIXED64:
      return WireType.Bit64;
    case ScalarType.FIXED32:
    case ScalarType.SFIXED32:
    case ScalarType.FLOAT:
      return WireType.Bit32;
    default:
      return WireType.Varint;
  }
}
var LEGACY_REQUIRED2, writeDefaults;
var init_to_binary = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/to-binary.js"() {
    init_reflect();
    init_binary_encoding();
    init_descriptors();
    LEGACY_REQUIRED2 = 3;
    writeDefaults = {
      writeUnknownFields: true
    };
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/codegenv2/extension.js
var init_extension = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/codegenv2/extension.js"() {
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/equals.js
var init_equals = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/equals.js"() {
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/fields.js
var init_fields = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/fields.js"() {
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/wire/size-delimited.js
var init_size_delimited = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/wire/size-delimited.js"() {
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/wire/index.js
var init_wire = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/wire/index.js"() {
    init_binary_encoding();
    init_base64_encoding();
    init_text_encoding();
    init_text_format();
    init_size_delimited();
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/to-json.js
var init_to_json = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/to-json.js"() {
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/from-json.js
var init_from_json = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/from-json.js"() {
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/merge.js
var init_merge = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/merge.js"() {
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/index.js
var init_esm = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/index.js"() {
    init_types();
    init_is_message();
    init_create();
    init_clone();
    init_descriptors();
    init_equals();
    init_fields();
    init_registry();
    init_to_binary();
    init_from_binary();
    init_to_json();
    init_from_json();
    init_merge();
    init_proto_int64();
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/codegenv2/embed.js
var init_embed = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/codegenv2/embed.js"() {
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/codegenv2/service.js
var init_service = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/codegenv2/service.js"() {
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/codegenv2/symbols.js
var packageName, wktPublicImportPaths, symbols;
var init_symbols = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/codegenv2/symbols.js"() {
    packageName = "@bufbuild/protobuf";
    wktPublicImportPaths = {
      "google/protobuf/compiler/plugin.proto": packageName + "/wkt",
      "google/protobuf/any.proto": packageName + "/wkt",
      "google/protobuf/api.proto": packageName + "/wkt",
      "google/protobuf/cpp_features.proto": packageName + "/wkt",
      "google/protobuf/descriptor.proto": packageName + "/wkt",
      "google/protobuf/duration.proto": packageName + "/wkt",
      "google/protobuf/empty.proto": packageName + "/wkt",
      "google/protobuf/field_mask.proto": packageName + "/wkt",
      "google/protobuf/go_features.proto": packageName + "/wkt",
      "google/protobuf/java_features.proto": packageName + "/wkt",
      "google/protobuf/source_context.proto": packageName + "/wkt",
      "google/protobuf/struct.proto": packageName + "/wkt",
      "google/protobuf/timestamp.proto": packageName + "/wkt",
      "google/protobuf/type.proto": packageName + "/wkt",
      "google/protobuf/wrappers.proto": packageName + "/wkt"
    };
    symbols = {
      isMessage: { typeOnly: false, bootstrapWktFrom: "../../is-message.js", from: packageName },
      Message: { typeOnly: true, bootstrapWktFrom: "../../types.js", from: packageName },
      create: { typeOnly: false, bootstrapWktFrom: "../../create.js", from: packageName },
      fromJson: { typeOnly: false, bootstrapWktFrom: "../../from-json.js", from: packageName },
      fromJsonString: { typeOnly: false, bootstrapWktFrom: "../../from-json.js", from: packageName },
      fromBinary: { typeOnly: false, bootstrapWktFrom: "../../from-binary.js", from: packageName },
      toBinary: { typeOnly: false, bootstrapWktFrom: "../../to-binary.js", from: packageName },
      toJson: { typeOnly: false, bootstrapWktFrom: "../../to-json.js", from: packageName },
      toJsonString: { typeOnly: false, bootstrapWktFrom: "../../to-json.js", from: packageName },
      protoInt64: { typeOnly: false, bootstrapWktFrom: "../../proto-int64.js", from: packageName },
      JsonValue: { typeOnly: true, bootstrapWktFrom: "../../json-value.js", from: packageName },
      JsonObject: { typeOnly: true, bootstrapWktFrom: "../../json-value.js", from: packageName },
      codegen: {
        boot: { typeOnly: false, bootstrapWktFrom: "../../codegenv2/boot.js", from: packageName + "/codegenv2" },
        fileDesc: { typeOnly: false, bootstrapWktFrom: "../../codegenv2/file.js", from: packageName + "/codegenv2" },
        enumDesc: { typeOnly: false, bootstrapWktFrom: "../../codegenv2/enum.js", from: packageName + "/codegenv2" },
        extDesc: { typeOnly: false, bootstrapWktFrom: "../../codegenv2/extension.js", from: packageName + "/codegenv2" },
        messageDesc: { typeOnly: false, bootstrapWktFrom: "../../codegenv2/message.js", from: packageName + "/codegenv2" },
        serviceDesc: { typeOnly: false, bootstrapWktFrom: "../../codegenv2/service.js", from: packageName + "/codegenv2" },
        tsEnum: { typeOnly: false, bootstrapWktFrom: "../../codegenv2/enum.js", from: packageName + "/codegenv2" },
        GenFile: { typeOnly: true, bootstrapWktFrom: "../../codegenv2/types.js", from: packageName + "/codegenv2" },
        GenEnum: { typeOnly: true, bootstrapWktFrom: "../../codegenv2/types.js", from: packageName + "/codegenv2" },
        GenExtension: { typeOnly: true, bootstrapWktFrom: "../../codegenv2/types.js", from: packageName + "/codegenv2" },
        GenMessage: { typeOnly: true, bootstrapWktFrom: "../../codegenv2/types.js", from: packageName + "/codegenv2" },
        GenService: { typeOnly: true, bootstrapWktFrom: "../../codegenv2/types.js", from: packageName + "/codegenv2" }
      }
    };
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/codegenv2/scalar.js
var init_scalar2 = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/codegenv2/scalar.js"() {
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/codegenv2/types.js
var init_types2 = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/codegenv2/types.js"() {
  }
});

// node_modules/@bufbuild/protobuf/dist/esm/codegenv2/index.js
var init_codegenv2 = __esm({
  "node_modules/@bufbuild/protobuf/dist/esm/codegenv2/index.js"() {
    init_boot();
    init_embed();
    init_enum();
    init_extension();
    init_file();
    init_message();
    init_service();
    init_symbols();
    init_scalar2();
    init_types2();
  }
});

// src/gen/folkmoot/v1/accounts_pb.ts
var file_folkmoot_v1_accounts;
var init_accounts_pb = __esm({
  "src/gen/folkmoot/v1/accounts_pb.ts"() {
    "use strict";
    init_codegenv2();
    file_folkmoot_v1_accounts = /* @__PURE__ */ fileDesc("Chpmb2xrbW9vdC92MS9hY2NvdW50cy5wcm90bxILZm9sa21vb3QudjEi0AIKEENyZWRlbnRpYWxzVmFsdWUSDgoGY2hhbmdlGAEgASgEEgwKBG5hbWUYAiABKAkSEAoIcGFzc3dvcmQYAyABKAkSJgoIcGFzc2tleXMYBCADKAsyFC5mb2xrbW9vdC52MS5QYXNza2V5Eg4KBmlzc3VlchgFIAEoCRILCgNzdWIYBiABKAkSDQoFZW1haWwYByABKAkSEgoKY3JlYXRlZF9tcxgIIAEoBBIUCgtpbXBvcnRlZF9hcxiMASABKAkSJwoEbGluaxgJIAEoCzIZLmZvbGttb290LnYxLlBhc3N3b3JkTGluaxIUCgxsaW5rX21hZGVfbXMYCiABKAQSGwoTcGFzc3dvcmRfY2hhbmdlZF9tcxgLIAEoBBIyCgppZGVudGl0aWVzGPoBIAMoCzIdLmZvbGttb290LnYxLlByb3ZpZGVySWRlbnRpdHkigAEKEFByb3ZpZGVySWRlbnRpdHkSDQoFcmVhbG0YASABKAkSCwoDc3ViGAIgASgJEhAKCHByb3ZpZGVyGAMgASgJEgwKBG5hbWUYBCABKAkSEQoJdXNlcl9uYW1lGAUgASgJEg0KBWVtYWlsGAYgASgJEg4KBnBhdXNlZBgHIAEoCCJdCgdQYXNza2V5EgoKAmlkGAEgASgMEhIKCnB1YmxpY19rZXkYAiABKAwSDQoFbGFiZWwYAyABKAkSEgoKY3JlYXRlZF9tcxgEIAEoBBIPCgd1c2VkX21zGAUgASgEIk8KDFBhc3N3b3JkTGluaxIMCgRoYXNoGAEgASgMEhAKCHVudGlsX21zGAIgASgEEh8KAmJ5GPABIAEoCzISLmZvbGttb290LnYxLk1ha2VyImkKDVNlc3Npb25zVmFsdWUSDgoGY2hhbmdlGAEgASgEEi0KCHNlc3Npb25zGAIgAygLMhsuZm9sa21vb3QudjEuQWNjb3VudFNlc3Npb24SGQoRZW5kZWRfYnlfcGFzc3dvcmQYJiADKAwiygEKDkFjY291bnRTZXNzaW9uEgoKAmlkGAEgASgGEgwKBGhhc2gYAiABKAwSDgoGZGV2aWNlGAMgASgJEhIKCmNyZWF0ZWRfbXMYBCABKAQSDwoHdXNlZF9tcxgFIAEoBBIQCghwcm92aWRlchgGIAEoCRIYChBwcm92aWRlcl9zZXNzaW9uGAcgASgJEhEKCHVudGlsX21zGPABIAEoBBIqCgVncmFudBj6ASABKAsyGi5mb2xrbW9vdC52MS5Qcm92aWRlckdyYW50InsKDVByb3ZpZGVyR3JhbnQSFQoNcmVmcmVzaF90b2tlbhgBIAEoCRIOCgZjbGllbnQYAiABKAwSEgoKY2hlY2tlZF9tcxgDIAEoBBIMCgR0dXJuGAQgASgEEg0KBWNsYWltGAUgASgGEhIKCmNsYWltZWRfbXMYBiABKAQiygUKDENoYW5nZVNpZ25JbhIvCgZjcmVhdGUYASABKAsyHS5mb2xrbW9vdC52MS5DcmVkZW50aWFsc1ZhbHVlSAASMAoMc2V0X3Bhc3N3b3JkGAIgASgLMhguZm9sa21vb3QudjEuU2V0UGFzc3dvcmRIABIuCgltYWtlX2xpbmsYAyABKAsyGS5mb2xrbW9vdC52MS5QYXNzd29yZExpbmtIABIrCgthZGRfcGFzc2tleRgEIAEoCzIULmZvbGttb290LnYxLlBhc3NrZXlIABIYCg5yZW1vdmVfcGFzc2tleRgFIAEoDEgAEi4KC3VzZV9wYXNza2V5GAYgASgLMhcuZm9sa21vb3QudjEuVXNlUGFzc2tleUgAEjIKDWJlZ2luX3Nlc3Npb24YByABKAsyGS5mb2xrbW9vdC52MS5CZWdpblNlc3Npb25IABIVCgt1c2Vfc2Vzc2lvbhgIIAEoBkgAEjAKDGVuZF9zZXNzaW9ucxgJIAEoCzIYLmZvbGttb290LnYxLkVuZFNlc3Npb25zSAASOQoPYXR0YWNoX2lkZW50aXR5GPoBIAEoCzIdLmZvbGttb290LnYxLlByb3ZpZGVySWRlbnRpdHlIABI7ChFkZXNjcmliZV9pZGVudGl0eRj7ASABKAsyHS5mb2xrbW9vdC52MS5Qcm92aWRlcklkZW50aXR5SAASNwoPZGV0YWNoX2lkZW50aXR5GPwBIAEoCzIbLmZvbGttb290LnYxLkRldGFjaElkZW50aXR5SAASLwoLY2xhaW1fZ3JhbnQY/QEgASgLMhcuZm9sa21vb3QudjEuQ2xhaW1HcmFudEgAEjEKDHJldHVybl9ncmFudBj+ASABKAsyGC5mb2xrbW9vdC52MS5SZXR1cm5HcmFudEgAEhQKCXNldF9lbWFpbBjeAiABKAlIAEIICgZjaGFuZ2UiWAoLU2V0UGFzc3dvcmQSEAoIcGFzc3dvcmQYASABKAkSDgoGZm9ybWVyGAIgASgJEhEKCWxpbmtfaGFzaBgDIAEoDBIUCgxrZXB0X3Nlc3Npb24YBCABKAYiLgoKVXNlUGFzc2tleRIKCgJpZBgBIAEoDBIUCgxjaGFsbGVuZ2VfbXMYAiABKAQinAEKDEJlZ2luU2Vzc2lvbhIsCgdzZXNzaW9uGAEgASgLMhsuZm9sa21vb3QudjEuQWNjb3VudFNlc3Npb24SEAoIcGFzc3dvcmQYAiABKAkSDwoHcGFzc2tleRgDIAEoDBIPCgZwYXJlbnQY8AEgASgGEioKBWdyYW50GPoBIAEoCzIaLmZvbGttb290LnYxLlByb3ZpZGVyR3JhbnQiGgoLRW5kU2Vzc2lvbnMSCwoDaWRzGAEgAygGIjIKDkRldGFjaElkZW50aXR5Eg4KBnJlYWxtcxgBIAMoCRIQCghwcm92aWRlchgCIAEoCSI6CgpDbGFpbUdyYW50Eg8KB3Nlc3Npb24YASABKAYSDAoEdHVybhgCIAEoBBINCgVjbGFpbRgDIAEoBiJXCgtSZXR1cm5HcmFudBIPCgdzZXNzaW9uGAEgASgGEg0KBWNsYWltGAIgASgGEhUKDXJlZnJlc2hfdG9rZW4YAyABKAkSEQoJY29uZmlybWVkGAQgASgIIloKCU93bmVyTGluaxIMCgRoYXNoGAEgASgMEhAKCHVudGlsX21zGAIgASgEEgwKBHVzZXIYAyABKAwSHwoCYnkY8AEgASgLMhIuZm9sa21vb3QudjEuTWFrZXIiQgoFTWFrZXISDAoEdXNlchgBIAEoDBILCgNrZXkYAiABKAkSDwoHY2xhaW1lZBgDIAEoCRINCgVhdF9tcxgEIAEoBGIGcHJvdG8z");
  }
});

// src/gen/folkmoot/v1/archive_pb.ts
var file_folkmoot_v1_archive;
var init_archive_pb = __esm({
  "src/gen/folkmoot/v1/archive_pb.ts"() {
    "use strict";
    init_codegenv2();
    file_folkmoot_v1_archive = /* @__PURE__ */ fileDesc("Chlmb2xrbW9vdC92MS9hcmNoaXZlLnByb3RvEgtmb2xrbW9vdC52MSK+AQoJUGFydFZhbHVlEg8KB2NoYW5nZWQYASABKAYSDgoGb2JqZWN0GAIgASgMEgwKBGhhc2gYAyABKAwSDAoEc2l6ZRgEIAEoDRINCgVjb3VudBgFIAEoBBIOCgZhdF9hbGwYBiABKAQSDQoFY2hhaW4YByABKAwSDQoFc3RlcHMYCCADKAQSDwoHdGFyZ2V0cxgJIAMoBBImCgVmaWxlcxgKIAMoCzIXLmZvbGttb290LnYxLkVudHJ5RmlsZXMiKgoKRW50cnlGaWxlcxIPCgdtZXNzYWdlGAEgASgEEgsKA2lkcxgCIAEoDCJ0CgpMaW5rc1ZhbHVlEg8KB2NoYW5nZWQYASABKAYSDwoHcmVwbGllcxgCIAMoBBImCghyZXBsaWVycxgDIAMoCzIULmZvbGttb290LnYxLlJlcGxpZXISDAoEZWRpdBgEIAEoBBIOCgZyZWNhbGwYBSABKAQiJAoHUmVwbGllchILCgNzZXEYASABKAQSDAoEdXNlchgCIAEoDCJGCg5TdGFsZVBhcnRWYWx1ZRIPCgdjaGFuZ2VkGAEgASgGEhAKCHJlY2FsbGVkGAIgAygEEhEKCWZvcmdvdHRlbhgDIAMoBGIGcHJvdG8z");
  }
});

// src/gen/folkmoot/v1/erasure_pb.ts
var file_folkmoot_v1_erasure;
var init_erasure_pb = __esm({
  "src/gen/folkmoot/v1/erasure_pb.ts"() {
    "use strict";
    init_codegenv2();
    file_folkmoot_v1_erasure = /* @__PURE__ */ fileDesc("Chlmb2xrbW9vdC92MS9lcmFzdXJlLnByb3RvEgtmb2xrbW9vdC52MSLGAQoKU3dlZXBWYWx1ZRIOCgZjaGFuZ2UYASABKAQSCwoDcnVuGAIgASgEEg4KBmVyYXNlcxgDIAEoCBISCgphbGxfZ3JvdXBzGAQgASgIEhAKCHNpbmNlX21zGAUgASgEEhAKCGJlZ3VuX21zGAYgASgEEhAKCGVuZGVkX21zGAcgASgEEiwKCHByb2dyZXNzGAggASgLMhouZm9sa21vb3QudjEuU3dlZXBQcm9ncmVzcxITCgtjZXJ0aWZpY2F0ZRgJIAEoBCKBAQoNU3dlZXBQcm9ncmVzcxIOCgZncm91cHMYASABKAQSEwoLZ3JvdXBzX2RvbmUYAiABKAQSEAoIcmVjYWxsZWQYAyABKAQSKQoJd2FpdHNfZm9yGAQgASgOMhYuZm9sa21vb3QudjEuU3dlZXBXYWl0Eg4KBmRldGFpbBgFIAEoCSIQCg5Gb3Jnb3R0ZW5WYWx1ZSIMCgpUcmFjZVZhbHVlKmcKCVN3ZWVwV2FpdBIWChJTV0VFUF9XQUlUX05PVEhJTkcQABITCg9TV0VFUF9XQUlUX0hPTEQQARIWChJTV0VFUF9XQUlUX1BBQ0tFVFMQAhIVChFTV0VFUF9XQUlUX1JFR0lPThADYgZwcm90bzM");
  }
});

// src/gen/folkmoot/v1/keys_pb.ts
var file_folkmoot_v1_keys, EncryptedBodySchema, RekeyBodySchema, RekeySchema, GiveUpLeavesSchema, GetGroupKeysSchema, GetKeyCopiesSchema, OwnKeyCopySchema, GroupKeysValueSchema, GetDevicesSchema, GetOwnKeysSchema, SetDevicesSchema, ReportUnreadableSchema;
var init_keys_pb = __esm({
  "src/gen/folkmoot/v1/keys_pb.ts"() {
    "use strict";
    init_codegenv2();
    file_folkmoot_v1_keys = /* @__PURE__ */ fileDesc("ChZmb2xrbW9vdC92MS9rZXlzLnByb3RvEgtmb2xrbW9vdC52MSIqCg1FbmNyeXB0ZWRCb2R5EgwKBHNhbHQYASABKAwSCwoDYm94GAIgASgMIiQKBExlYWYSDAoEdXNlchgBIAEoDBIOCgZkZXZpY2UYAiABKAYi0wEKCVJla2V5Qm9keRIOCgZudW1iZXIYASABKAQSDgoGY29tbWl0GAIgASgMEg8KB3dlbGNvbWUYAyABKAwSIAoFYWRkZWQYBCADKAsyES5mb2xrbW9vdC52MS5MZWFmEiIKB3JlbW92ZWQYBSADKAsyES5mb2xrbW9vdC52MS5MZWFmEhcKD25ld19oaXN0b3J5X2tleRgGIAEoCBIPCgdyZXN0YXJ0GAcgASgIEg0KBWNoZWNrGAggASgGEhYKDnByZXZpb3VzX2NoZWNrGAkgASgGIjYKB0tleUNvcHkSDAoEdXNlchgBIAEoDBIPCgdoaXN0b3J5GAIgASgEEgwKBGNvcHkYAyABKAwilQEKBVJla2V5Eg0KBWdyb3VwGAEgASgMEhUKDWNsaWVudF9tc2dfaWQYAiABKAwSJAoEYm9keRgDIAEoCzIWLmZvbGttb290LnYxLlJla2V5Qm9keRIMCgRpbmZvGAQgASgMEgwKBHRyZWUYBSABKAwSJAoGY29waWVzGAYgAygLMhQuZm9sa21vb3QudjEuS2V5Q29weSItCgxHaXZlVXBMZWF2ZXMSDQoFZ3JvdXAYASABKAwSDgoGbnVtYmVyGAIgASgEIjAKDEdldEdyb3VwS2V5cxINCgVncm91cBgBIAEoDBIRCgl3aXRoX3RyZWUYAiABKAgibwoJR3JvdXBLZXlzEg0KBWdyb3VwGAEgASgMEioKBXZhbHVlGAIgASgLMhsuZm9sa21vb3QudjEuR3JvdXBLZXlzVmFsdWUSJwoEdHJlZRgDIAEoCzIZLmZvbGttb290LnYxLktleVRyZWVWYWx1ZSI3CgxHZXRLZXlDb3BpZXMSDQoFZ3JvdXAYASABKAwSDAoEZnJvbRgCIAEoBBIKCgJ0bxgDIAEoBCJRCglLZXlDb3BpZXMSDQoFZ3JvdXAYASABKAwSJwoGY29waWVzGAIgAygLMhcuZm9sa21vb3QudjEuT3duS2V5Q29weRIMCgRuZXh0GAMgASgEIlcKCk93bktleUNvcHkSDgoGbnVtYmVyGAEgASgEEgsKA3NlcRgCIAEoBBINCgVjaGVjaxgDIAEoBhIPCgdoaXN0b3J5GAQgASgEEgwKBGNvcHkYBSABKAwiHAoLS2V5c0NoYW5nZWQSDQoFZ3JvdXAYASABKAwi4wEKDkdyb3VwS2V5c1ZhbHVlEg4KBmNoYW5nZRgBIAEoBBIOCgZudW1iZXIYAiABKAQSDgoGb2xkZXN0GAMgASgEEgsKA3NlcRgEIAEoBBINCgVjaGVjaxgFIAEoBhInCgdob2xkZXJzGAYgAygLMhYuZm9sa21vb3QudjEuS2V5SG9sZGVyEg8KB2xlYXZpbmcYByADKAwSDwoHd2FpdGluZxgIIAMoDBIRCglyZXN0YXJ0ZWQYCSABKAQSJwoFam9pbnMYECADKAsyGC5mb2xrbW9vdC52MS5XYWl0aW5nSm9pbiI3CgtXYWl0aW5nSm9pbhIMCgR1c2VyGAEgASgMEg4KBmNoYW5nZRgCIAEoBBIKCgJieRgDIAEoDCI7CglLZXlIb2xkZXISDAoEdXNlchgBIAEoDBIPCgdkZXZpY2VzGAIgAygGEg8KB2hpc3RvcnkYAyABKAQiOgoMS2V5VHJlZVZhbHVlEg4KBm51bWJlchgBIAEoBBIMCgRpbmZvGAIgASgMEgwKBHRyZWUYAyABKAwiYgoOS2V5Q29waWVzVmFsdWUSCwoDc2VxGAEgASgEEg4KBm9sZGVzdBgCIAEoBBINCgVjaGVjaxgDIAEoBhIkCgZjb3BpZXMYBCADKAsyFC5mb2xrbW9vdC52MS5LZXlDb3B5IhsKCkdldERldmljZXMSDQoFdXNlcnMYASADKAwiVAoHRGV2aWNlcxInCgV1c2VycxgBIAMoCzIYLmZvbGttb290LnYxLlVzZXJEZXZpY2VzEg8KB3Vua25vd24YAiADKAwSDwoHb21pdHRlZBgDIAMoDCJFCgtVc2VyRGV2aWNlcxIMCgR1c2VyGAEgASgMEigKBXZhbHVlGAIgASgLMhkuZm9sa21vb3QudjEuRGV2aWNlc1ZhbHVlIgwKCkdldE93bktleXMiRwoHT3duS2V5cxIqCgdkZXZpY2VzGAEgASgLMhkuZm9sa21vb3QudjEuRGV2aWNlc1ZhbHVlEhAKCG93bl9rZXlzGAIgASgMIlwKClNldERldmljZXMSEAoIcmVwbGFjZXMYASABKAQSKgoHZGV2aWNlcxgCIAEoCzIZLmZvbGttb290LnYxLkRldmljZXNWYWx1ZRIQCghvd25fa2V5cxgDIAEoDCJ+CgxEZXZpY2VzVmFsdWUSDgoGY2hhbmdlGAEgASgEEhQKDGlkZW50aXR5X2tleRgCIAEoDBIPCgdoaXN0b3J5GAMgASgEEg4KBnNpZ25lZBgEIAEoDBInCgdkZXZpY2VzGAUgAygLMhYuZm9sa21vb3QudjEuS2V5RGV2aWNlIlUKCUtleURldmljZRIOCgZkZXZpY2UYASABKAYSEwoLa2V5X3BhY2thZ2UYAiABKAwSDwoHc2Vzc2lvbhgDIAEoBhISCgp3cml0dGVuX21zGAQgASgEIjAKDE93bktleXNWYWx1ZRIOCgZjaGFuZ2UYASABKAQSEAoIb3duX2tleXMYAiABKAwiUAoQUmVwb3J0VW5yZWFkYWJsZRItCgZyZWFzb24YASABKA4yHS5mb2xrbW9vdC52MS5VbnJlYWRhYmxlUmVhc29uEg0KBWNvdW50GAIgASgNIoEBCg5FbmNyeXB0ZWRQYXJ0cxILCgNrZXkYASABKAQSEQoJa2V5X2NoZWNrGAIgASgGEg0KBWZpbGVzGAMgAygMEgwKBGluZm8YBCABKAwSDAoEdHJlZRgFIAEoDBIkCgZjb3BpZXMYBiADKAsyFC5mb2xrbW9vdC52MS5LZXlDb3B5IikKCUVuZExlYXZlcxIMCgR1c2VyGAEgASgMEg4KBm51bWJlchgCIAEoBCJWCg1DaGFuZ2VEZXZpY2VzEiQKA3NldBgBIAEoCzIXLmZvbGttb290LnYxLlNldERldmljZXMSDgoGZGV2aWNlGAIgASgGEg8KB3Nlc3Npb24YAyABKAYqgQEKDkVuY3J5cHRpb25Nb2RlEh8KG0VOQ1JZUFRJT05fTU9ERV9VTlNQRUNJRklFRBAAEhcKE0VOQ1JZUFRJT05fTU9ERV9PRkYQARIZChVFTkNSWVBUSU9OX01PREVfT0ZGRVIQAhIaChZFTkNSWVBUSU9OX01PREVfRElSRUNUEAMqkwEKEFVucmVhZGFibGVSZWFzb24SIQodVU5SRUFEQUJMRV9SRUFTT05fVU5TUEVDSUZJRUQQABIcChhVTlJFQURBQkxFX1JFQVNPTl9OT19LRVkQARIdChlVTlJFQURBQkxFX1JFQVNPTl9EQU1BR0VEEAISHwobVU5SRUFEQUJMRV9SRUFTT05fU0lHTkFUVVJFEANiBnByb3RvMw");
    EncryptedBodySchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_keys, 0);
    RekeyBodySchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_keys, 2);
    RekeySchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_keys, 4);
    GiveUpLeavesSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_keys, 5);
    GetGroupKeysSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_keys, 6);
    GetKeyCopiesSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_keys, 8);
    OwnKeyCopySchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_keys, 10);
    GroupKeysValueSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_keys, 12);
    GetDevicesSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_keys, 17);
    GetOwnKeysSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_keys, 20);
    SetDevicesSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_keys, 22);
    ReportUnreadableSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_keys, 26);
  }
});

// src/gen/folkmoot/v1/push_pb.ts
var file_folkmoot_v1_push, GetPushSchema, SetPushSchema;
var init_push_pb = __esm({
  "src/gen/folkmoot/v1/push_pb.ts"() {
    "use strict";
    init_codegenv2();
    file_folkmoot_v1_push = /* @__PURE__ */ fileDesc("ChZmb2xrbW9vdC92MS9wdXNoLnByb3RvEgtmb2xrbW9vdC52MSLjAQoKUHVzaFRhcmdldBIjCgN3ZWIYASABKAsyFC5mb2xrbW9vdC52MS5XZWJQdXNoSAASDgoEYXBucxgCIAEoCUgAEg0KA2ZjbRgDIAEoCUgAEicKBW90aGVyGAQgASgLMhYuZm9sa21vb3QudjEuT3RoZXJQdXNoSAASEAoIbGFuZ3VhZ2UYBSABKAkSEQoJaGlkZV90ZXh0GAYgASgIEgsKA2tleRgHIAEoDBILCgNhcHAYCCABKAkSDwoHc2FuZGJveBgJIAEoCBINCgRjYWxsGL4BIAEoCUIJCgdzZXJ2aWNlIjgKB1dlYlB1c2gSEAoIZW5kcG9pbnQYASABKAkSCwoDa2V5GAIgASgMEg4KBnNlY3JldBgDIAEoDCIrCglPdGhlclB1c2gSDwoHc2VydmljZRgBIAEoCRINCgV0b2tlbhgCIAEoCSIJCgdHZXRQdXNoIlgKCVB1c2hPZmZlchILCgNrZXkYASABKAwSDAoEYXBucxgCIAEoCBILCgNmY20YAyABKAgSDQoFb3RoZXIYBCABKAgSFAoMYWNjZXB0c19rZXlzGAUgASgIIjIKB1NldFB1c2gSJwoGdGFyZ2V0GAEgASgLMhcuZm9sa21vb3QudjEuUHVzaFRhcmdldCJGCglQdXNoVmFsdWUSDwoHY2hhbmdlZBgBIAEoBhIoCgdkZXZpY2VzGAIgAygLMhcuZm9sa21vb3QudjEuUHVzaERldmljZSJnCgpQdXNoRGV2aWNlEg4KBmRldmljZRgBIAEoBhInCgZ0YXJnZXQYAiABKAsyFy5mb2xrbW9vdC52MS5QdXNoVGFyZ2V0Eg8KB2NsYWltZWQYAyABKAgSDwoHc2Vzc2lvbhgEIAEoBiJ2CgpDaGFuZ2VQdXNoEg4KBmRldmljZRgBIAEoBhInCgZ0YXJnZXQYAiABKAsyFy5mb2xrbW9vdC52MS5QdXNoVGFyZ2V0Eg0KBWVuZGVkGAMgASgIEg8KB2NsYWltZWQYBCABKAgSDwoHc2Vzc2lvbhgFIAEoBiJCCg5DbGFpbVB1c2hUb2tlbhISCgp0b2tlbl9oYXNoGAEgASgJEgwKBHVzZXIYAiABKAwSDgoGZm9ybWVyGAMgASgMYgZwcm90bzM");
    GetPushSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_push, 3);
    SetPushSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_push, 5);
  }
});

// src/gen/folkmoot/v1/reports_pb.ts
var file_folkmoot_v1_reports, SendReportSchema, AnswerNoticeSchema;
var init_reports_pb = __esm({
  "src/gen/folkmoot/v1/reports_pb.ts"() {
    "use strict";
    init_codegenv2();
    file_folkmoot_v1_reports = /* @__PURE__ */ fileDesc("Chlmb2xrbW9vdC92MS9yZXBvcnRzLnByb3RvEgtmb2xrbW9vdC52MSKkAQoKU2VuZFJlcG9ydBINCgVncm91cBgBIAEoDBILCgNzZXEYAiABKAQSDAoEdXNlchgDIAEoDBIpCgZyZWFzb24YBCABKA4yGS5mb2xrbW9vdC52MS5SZXBvcnRSZWFzb24SDAoEdGV4dBgFIAEoCRIUCgx3aXRoX2NvbnRleHQYBiABKAgSDQoFcXVvdGUYByABKAkSDgoFcHJvb2YYtAEgASgMIigKDEFuc3dlck5vdGljZRIKCgJpZBgBIAEoDBIMCgR0ZXh0GAIgASgJItUBCgpDYXNlTm90aWNlEg0KBWdyb3VwGAEgASgMEgsKA3NlcRgCIAEoBBIMCgRuYW1lGAMgASgJEhEKCWlzX2F1dGhvchgEIAEoCBIrCghkZWNpc2lvbhgFIAEoDjIZLmZvbGttb290LnYxLkNhc2VEZWNpc2lvbhIpCgZyZWFzb24YBiABKA4yGS5mb2xrbW9vdC52MS5SZXBvcnRSZWFzb24SEAoIdW50aWxfbXMYByABKAQSEgoKbWF5X2Fuc3dlchgIIAEoCBIMCgRzZWVuGAkgASgIIiQKBkNhc2VJZBINCgVncm91cBgBIAEoDBILCgNzZXEYAiABKAQiZgoKQ2FzZVJlcG9ydBIQCghyZXBvcnRlchgBIAEoDBIpCgZyZWFzb24YAiABKA4yGS5mb2xrbW9vdC52MS5SZXBvcnRSZWFzb24SDAoEdGV4dBgDIAEoCRINCgVhdF9tcxgEIAEoBCKEAQoLQ2FzZVZlcmRpY3QSCgoCaWQYASABKAYSKwoIZGVjaXNpb24YAiABKA4yGS5mb2xrbW9vdC52MS5DYXNlRGVjaXNpb24SDAoEdGV4dBgDIAEoCRIKCgJieRgEIAEoCRIQCgh1bnRpbF9tcxgFIAEoBBIQCghkaXNhYmxlcxgGIAEoCCL4AgoJQ2FzZVZhbHVlEg8KB2NoYW5nZWQYASABKAYSDAoEb3BlbhgCIAEoCBIOCgZhdXRob3IYAyABKAwSEwoLYXV0aG9yX25hbWUYBCABKAkSDAoEbmFtZRgFIAEoCRIOCgZjb3BpZXMYBiADKAQSEQoJY29waWVkX21zGAcgASgEEhMKC2NvcGllZF9lZGl0GAggASgEEhEKCWJ5X3JlYXNvbhgJIAMoDRIoCgdyZXBvcnRzGAogAygLMhcuZm9sa21vb3QudjEuQ2FzZVJlcG9ydBIRCglyZXBvcnRlcnMYCyADKAwSDAoEdG9sZBgMIAEoDRIqCgh2ZXJkaWN0cxgNIAMoCzIYLmZvbGttb290LnYxLkNhc2VWZXJkaWN0EhIKCm1heV9hbnN3ZXIYDiABKAgSDgoGYW5zd2VyGA8gASgJEhMKC2Fuc3dlcmVkX21zGBAgASgEEg8KB25ld3NfbXMYESABKAQSDQoFdGV4dHMYEiADKAQiQgoOQ2FzZVBsYWNlVmFsdWUSDwoHY2hhbmdlZBgBIAEoBhIfCgJpZBgCIAEoCzITLmZvbGttb290LnYxLkNhc2VJZCJHChBBdXRob3JDYXNlc1ZhbHVlEg8KB2NoYW5nZWQYASABKAYSIgoFY2FzZXMYAiADKAsyEy5mb2xrbW9vdC52MS5DYXNlSWQiLwoOQ2FzZUNvdW50VmFsdWUSDwoHY2hhbmdlZBgBIAEoBhIMCgRvcGVuGAIgASgNIkAKEEF3YWl0ZWRGaWxlVmFsdWUSDwoHY2hhbmdlZBgBIAEoBhINCgVncm91cBgCIAEoDBIMCgRzZXFzGAMgAygEKv0BCgxSZXBvcnRSZWFzb24SHQoZUkVQT1JUX1JFQVNPTl9VTlNQRUNJRklFRBAAEhYKElJFUE9SVF9SRUFTT05fU1BBTRABEhwKGFJFUE9SVF9SRUFTT05fSEFSQVNTTUVOVBACEhYKElJFUE9SVF9SRUFTT05fSEFURRADEhoKFlJFUE9SVF9SRUFTT05fVklPTEVOQ0UQBBIYChRSRVBPUlRfUkVBU09OX1NFWFVBTBAFEhkKFVJFUE9SVF9SRUFTT05fSUxMRUdBTBAGEhcKE1JFUE9SVF9SRUFTT05fT1RIRVIQBxIWChJSRVBPUlRfUkVBU09OX1JVTEUQCCqxAgoMQ2FzZURlY2lzaW9uEh0KGUNBU0VfREVDSVNJT05fVU5TUEVDSUZJRUQQABIZChVDQVNFX0RFQ0lTSU9OX0RJU01JU1MQARIYChRDQVNFX0RFQ0lTSU9OX1JFTU9WRRACEhYKEkNBU0VfREVDSVNJT05fTVVURRADEhUKEUNBU0VfREVDSVNJT05fQkFOEAQSGQoVQ0FTRV9ERUNJU0lPTl9ESVNBQkxFEAUSHAoYQ0FTRV9ERUNJU0lPTl9SRU1PVkVfQUxMEAYSGAoUQ0FTRV9ERUNJU0lPTl9GUkVFWkUQBxIaChZDQVNFX0RFQ0lTSU9OX0RJU1NPTFZFEAgSFgoSQ0FTRV9ERUNJU0lPTl9MSUZUEAkSFwoTQ0FTRV9ERUNJU0lPTl9BQ1RFRBAKYgZwcm90bzM");
    SendReportSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_reports, 0);
    AnswerNoticeSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_reports, 1);
  }
});

// src/gen/folkmoot/v1/notes_pb.ts
var file_folkmoot_v1_notes, GetNotesSchema, GetNoteSchema, WriteNoteSchema, DeleteNoteSchema;
var init_notes_pb = __esm({
  "src/gen/folkmoot/v1/notes_pb.ts"() {
    "use strict";
    init_codegenv2();
    file_folkmoot_v1_notes = /* @__PURE__ */ fileDesc("Chdmb2xrbW9vdC92MS9ub3Rlcy5wcm90bxILZm9sa21vb3QudjEilQIKCU5vdGVWYWx1ZRIOCgZjaGFuZ2UYASABKAQSEgoKZ2VuZXJhdGlvbhgCIAEoBBIPCgdjaGFuZ2VzGAMgAygMEg0KBXRpdGxlGAQgASgJEg8KB3ByZXZpZXcYBSABKAkSDwoHY3JlYXRvchgGIAEoDBIPCgdkZWxldGVkGAcgASgIEhIKCmNoYW5nZWRfbXMYCCABKAQSKAoHd3JpdGVycxgJIAMoCzIXLmZvbGttb290LnYxLk5vdGVXcml0ZXISDgoGd3JpdGVzGAogAygGEhUKDWJ1c3lfdW50aWxfbXMYCyABKAQSLAoLZmlyc3Rfd3JpdGUYDCABKAsyFy5mb2xrbW9vdC52MS5Ob3RlTW9tZW50IigKCk5vdGVNb21lbnQSCwoDc2VxGAEgASgEEg0KBXF1aWV0GAIgASgEIk8KEU5vdGVWZXJzaW9uc1ZhbHVlEg4KBmNoYW5nZRgBIAEoBBIqCgh2ZXJzaW9ucxgCIAMoCzIYLmZvbGttb290LnYxLk5vdGVWZXJzaW9uIlsKC05vdGVWZXJzaW9uEgwKBHRleHQYASABKAkSEwoLcmVwbGFjZWRfbXMYAiABKAQSKQoIcmVwbGFjZWQYAyABKAsyFy5mb2xrbW9vdC52MS5Ob3RlTW9tZW50IjgKCk5vdGVXcml0ZXISDAoEdXNlchgBIAEoDBINCgVjYXJldBgCIAEoCRINCgVhdF9tcxgDIAEoBCIZCghHZXROb3RlcxINCgVncm91cBgBIAEoDCJZCgdHZXROb3RlEg0KBWdyb3VwGAEgASgMEgoKAmlkGAIgASgGEhIKCmdlbmVyYXRpb24YAyABKAQSDQoFa25vd24YBCABKA0SEAoIdmVyc2lvbnMYBSABKAgiewoJV3JpdGVOb3RlEg0KBWdyb3VwGAEgASgMEgoKAmlkGAIgASgGEhIKCmdlbmVyYXRpb24YAyABKAQSDwoHY2hhbmdlcxgEIAMoDBINCgV3cml0ZRgFIAEoBhIQCghwcmV2aW91cxgGIAEoBhINCgVjYXJldBgHIAEoCSInCgpEZWxldGVOb3RlEg0KBWdyb3VwGAEgASgMEgoKAmlkGAIgASgGIk0KBU5vdGVzEg0KBWdyb3VwGAEgASgMEiUKBW5vdGVzGAIgAygLMhYuZm9sa21vb3QudjEuTm90ZVN0YXRlEg4KBm5vd19tcxgDIAEoBCJ7CglOb3RlU3RhdGUSCgoCaWQYASABKAYSJQoFdmFsdWUYAiABKAsyFi5mb2xrbW9vdC52MS5Ob3RlVmFsdWUSDwoHc2tpcHBlZBgDIAEoDRIqCgh2ZXJzaW9ucxgEIAMoCzIYLmZvbGttb290LnYxLk5vdGVWZXJzaW9uYgZwcm90bzM");
    GetNotesSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_notes, 5);
    GetNoteSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_notes, 6);
    WriteNoteSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_notes, 7);
    DeleteNoteSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_notes, 8);
  }
});

// src/gen/folkmoot/v1/scheduled_pb.ts
var file_folkmoot_v1_scheduled, GetScheduledSchema, ScheduleSchema, EditScheduledSchema, RescheduleSchema;
var init_scheduled_pb = __esm({
  "src/gen/folkmoot/v1/scheduled_pb.ts"() {
    "use strict";
    init_codegenv2();
    file_folkmoot_v1_scheduled = /* @__PURE__ */ fileDesc("Chtmb2xrbW9vdC92MS9zY2hlZHVsZWQucHJvdG8SC2ZvbGttb290LnYxImMKDlNjaGVkdWxlZFZhbHVlEg4KBmNoYW5nZRgBIAEoBBIvCghtZXNzYWdlcxgCIAMoCzIdLmZvbGttb290LnYxLlNjaGVkdWxlZE1lc3NhZ2USEAoIZmluaXNoZWQYAyADKAYi8gEKEFNjaGVkdWxlZE1lc3NhZ2USCgoCaWQYASABKAYSDQoFYXRfbXMYAiABKAQSDAoEYm9keRgDIAEoDBIQCghtZW50aW9ucxgEIAMoDBIUCgxtZW50aW9uc19hbGwYBSABKAgSDgoGdGhyZWFkGAYgASgEEhAKCHJlcGx5X3RvGAcgASgEEg8KB3JlZnVzZWQYCCABKA0SDQoFaG9sZHMYCSABKA0SDAoEc2FsdBgKIAEoDBITCgtzZW5kZXJfbmFtZRgLIAEoCRIQCgdtYWRlX21zGPABIAEoBBIWCg1hbHNvX2luX2dyb3VwGPEBIAEoCCIdCgxHZXRTY2hlZHVsZWQSDQoFZ3JvdXAYASABKAwiSQoIU2NoZWR1bGUSDQoFZ3JvdXAYASABKAwSLgoHbWVzc2FnZRgCIAEoCzIdLmZvbGttb290LnYxLlNjaGVkdWxlZE1lc3NhZ2UiTgoNRWRpdFNjaGVkdWxlZBINCgVncm91cBgBIAEoDBIuCgdtZXNzYWdlGAIgASgLMh0uZm9sa21vb3QudjEuU2NoZWR1bGVkTWVzc2FnZSJFCgpSZXNjaGVkdWxlEg0KBWdyb3VwGAEgASgMEgoKAmlkGAIgASgGEhIKBWF0X21zGAMgASgESACIAQFCCAoGX2F0X21zYgZwcm90bzM");
    GetScheduledSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_scheduled, 2);
    ScheduleSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_scheduled, 3);
    EditScheduledSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_scheduled, 4);
    RescheduleSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_scheduled, 5);
  }
});

// src/gen/folkmoot/v1/stickers_pb.ts
var file_folkmoot_v1_stickers, GetStickersSchema, AddStickerSchema, RemoveStickerSchema;
var init_stickers_pb = __esm({
  "src/gen/folkmoot/v1/stickers_pb.ts"() {
    "use strict";
    init_codegenv2();
    file_folkmoot_v1_stickers = /* @__PURE__ */ fileDesc("Chpmb2xrbW9vdC92MS9zdGlja2Vycy5wcm90bxILZm9sa21vb3QudjEiRwoNU3RpY2tlcnNWYWx1ZRIOCgZjaGFuZ2UYASABKAQSJgoIc3RpY2tlcnMYAiADKAsyFC5mb2xrbW9vdC52MS5TdGlja2VyIo8BCgdTdGlja2VyEgwKBG5hbWUYASABKAkSDQoFZW1vamkYAiABKAgSCgoCYnkYAyABKAwSEAoIYWRkZWRfbXMYEyABKAQSDgoGb2JqZWN0GAQgASgMEgwKBHR5cGUYBSABKAkSDAoEc2l6ZRgGIAEoBBINCgV3aWR0aBgHIAEoDRIOCgZoZWlnaHQYCCABKA0iHAoLR2V0U3RpY2tlcnMSDQoFZ3JvdXAYASABKAwiQgoKQWRkU3RpY2tlchINCgVncm91cBgBIAEoDBIlCgdzdGlja2VyGAIgASgLMhQuZm9sa21vb3QudjEuU3RpY2tlciIsCg1SZW1vdmVTdGlja2VyEg0KBWdyb3VwGAEgASgMEgwKBG5hbWUYAiABKAliBnByb3RvMw");
    GetStickersSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_stickers, 2);
    AddStickerSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_stickers, 3);
    RemoveStickerSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_stickers, 4);
  }
});

// src/gen/folkmoot/v1/threads_pb.ts
var file_folkmoot_v1_threads, MarkThreadSchema, GetInboxSchema, ThreadStateSchema;
var init_threads_pb = __esm({
  "src/gen/folkmoot/v1/threads_pb.ts"() {
    "use strict";
    init_codegenv2();
    file_folkmoot_v1_threads = /* @__PURE__ */ fileDesc("Chlmb2xrbW9vdC92MS90aHJlYWRzLnByb3RvEgtmb2xrbW9vdC52MSJXCgpNYXJrVGhyZWFkEg0KBWdyb3VwGAEgASgMEgwKBHJvb3QYAiABKAQSDAoEcmVhZBgDIAEoBBITCgZmb2xsb3cYBCABKAhIAIgBAUIJCgdfZm9sbG93IhoKCEdldEluYm94Eg4KBmdyb3VwcxgBIAMoDCJBCgVJbmJveBInCgZncm91cHMYASADKAsyFy5mb2xrbW9vdC52MS5Hcm91cEluYm94Eg8KB3Vua25vd24YAiADKAwihwEKCkdyb3VwSW5ib3gSDQoFZ3JvdXAYASABKAwSEAoIbWVudGlvbnMYAiADKAQSFwoPdW5yZWFkX21lbnRpb25zGAMgASgNEikKB3RocmVhZHMYBCADKAsyGC5mb2xrbW9vdC52MS5UaHJlYWRTdGF0ZRIUCgx1bnJlYWRfZWRpdHMYBSADKAQiYwoLVGhyZWFkU3RhdGUSDAoEcm9vdBgBIAEoBBIMCgRyZWFkGAIgASgEEg0KBW5hbWVkGAMgASgEEgsKA29mZhgEIAEoCBIOCgZ1bnJlYWQYBSABKA0SDAoEbGFzdBgGIAEoBCIfCg5UaHJlYWRzQ2hhbmdlZBINCgVncm91cBgBIAEoDCKcAQoNRm9sbG93ZWRWYWx1ZRIPCgdjaGFuZ2VkGAEgASgGEiwKB3RocmVhZHMYAiADKAsyGy5mb2xrbW9vdC52MS5Gb2xsb3dlZFRocmVhZBIvCg1lZGl0X21lbnRpb25zGAQgAygLMhguZm9sa21vb3QudjEuRWRpdE1lbnRpb24SFQoNZHJvcHBlZF91cF90bxgFIAEoBEoECAMQBCJHCgtFZGl0TWVudGlvbhIPCgdtZXNzYWdlGAEgASgEEhMKC3VucmVhZF9lZGl0GAIgASgEEhIKCmlzX3JlbW92ZWQYAyABKAgiZgoORm9sbG93ZWRUaHJlYWQSDAoEcm9vdBgBIAEoBBIMCgRyZWFkGAIgASgEEg0KBW5hbWVkGAMgASgEEgsKA29mZhgEIAEoCBIPCgdkZWNpZGVkGAUgASgGEgsKA2VuZBgGIAEoBCJECg5Gb2xsb3dlcnNWYWx1ZRIPCgdjaGFuZ2VkGAEgASgGEg0KBXVzZXJzGAIgAygMEhIKCmxhc3RfcmVwbHkYAyABKARiBnByb3RvMw");
    MarkThreadSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_threads, 0);
    GetInboxSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_threads, 1);
    ThreadStateSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_threads, 4);
  }
});

// src/gen/folkmoot/v1/entry_pb.ts
var file_folkmoot_v1_entry, EntryHeaderSchema, SealedEntrySchema, ContentSchema, PollSchema, PollRulesSchema, AttachmentSchema, JoinBodySchema, RenameBodySchema, RoleBodySchema, MuteBodySchema, BanBodySchema, SlowBodySchema, ProfileBodySchema, SettingsChangeSchema, GroupRulesSchema, PacketValueSchema, Role;
var init_entry_pb = __esm({
  "src/gen/folkmoot/v1/entry_pb.ts"() {
    "use strict";
    init_codegenv2();
    init_accounts_pb();
    init_archive_pb();
    init_erasure_pb();
    init_keys_pb();
    init_push_pb();
    init_reports_pb();
    init_notes_pb();
    init_scheduled_pb();
    init_stickers_pb();
    init_threads_pb();
    file_folkmoot_v1_entry = /* @__PURE__ */ fileDesc("Chdmb2xrbW9vdC92MS9lbnRyeS5wcm90bxILZm9sa21vb3QudjEiKQoFRXBvY2gSEgoKZ2VuZXJhdGlvbhgBIAEoDRIMCgR0ZXJtGAIgASgEIp4GCgtFbnRyeUhlYWRlchILCgNzZXEYASABKAQSCwoDaGxjGAIgASgGEiEKBWVwb2NoGAMgASgLMhIuZm9sa21vb3QudjEuRXBvY2gSCgoCaWQYBCABKAwSHwoEa2luZBgFIAEoDjIRLmZvbGttb290LnYxLktpbmQSDgoGc2VuZGVyGAYgASgMEgwKBG5pY2sYByABKAkSDgoGZGV2aWNlGAggASgGEhUKDWNsaWVudF9tc2dfaWQYCSABKAwSEQoJY291bnRhYmxlGAogASgIEg0KBWNvdW50GAsgASgEEg4KBmF0X2FsbBgMIAEoBBIUCgxtZW50aW9uc19hbGwYDSABKAgSEAoIbWVudGlvbnMYDiADKAwSDgoGdGhyZWFkGA8gASgEEg4KBnRhcmdldBgQIAEoBBIQCghyZXBseV90bxgRIAEoBBIVCg1leHBpcmVzX2F0X21zGBIgASgEEhMKC2VyYXNlX2F0X21zGG4gASgEEiMKBmNpcGhlchgTIAEoDjITLmZvbGttb290LnYxLkNpcGhlchIQCgdzYWlkX21zGIwBIAEoBBIYCg9obGNfaW5fZXZlbnRfaWQYmAIgASgIEg8KB3N1YmplY3QYFCABKAwSDQoFaG9sZHMYFiABKA0SEgoJc2NoZWR1bGVkGKABIAEoCBIQCghrZXlfbmFtZRgXIAEoCRIUCgx3ZWJob29rX25hbWUYGCABKAkSEgoKd2ViaG9va19ieRgjIAEoDBIQCgdhbnN3ZXJzGPABIAEoDBISCglpbl90aHJlYWQY8QEgASgIEhYKDWFsc29faW5fZ3JvdXAY8gEgASgIEhYKDWFkZHNfbWVudGlvbnMY8wEgASgIEhkKEHJlbW92ZWRfbWVudGlvbnMY9AEgAygMEh8KFnJlbW92ZXNfbWVudGlvbl9vZl9hbGwY9QEgASgIEhAKB2ZvcmdldHMYzAMgASgIEg4KBWJsYW5rGM0DIAEoCBIVCgxvbmx5X2ZvcmdldHMYzgMgASgIEgwKA2tleRi0ASABKAQSDgoFZmlsZXMYtQEgAygMIikKCE1lbnRpb25zEg0KBW5hbWVkGAEgAygMEg4KBnRvX2FsbBgCIAMoDCJbCgtTZWFsZWRFbnRyeRIOCgZoZWFkZXIYASABKAwSDAoEc2FsdBgCIAEoDBIMCgRib2R5GAMgASgMEhEKCWJvZHlfaGFzaBgEIAEoDBINCgVjaGFpbhgFIAEoDCKRAgoHQ29udGVudBIMCgR0ZXh0GAEgASgJEhAKCGZhbGxiYWNrGAIgASgIEiwKC2F0dGFjaG1lbnRzGAMgAygLMhcuZm9sa21vb3QudjEuQXR0YWNobWVudBIRCglmb3J3YXJkZWQYBCABKA0SHwoEcG9sbBgFIAEoCzIRLmZvbGttb290LnYxLlBvbGwSIwoGcGFja2V0GAYgASgLMhMuZm9sa21vb3QudjEuUGFja2V0EgwKBGtpbmQYByABKAkSDAoEZGF0YRgIIAEoCRIqCgdwcmV2aWV3GJYBIAEoCzIYLmZvbGttb290LnYxLkxpbmtQcmV2aWV3EhcKDmZvcndhcmRlZF9mcm9tGPABIAEoCSJPCgtMaW5rUHJldmlldxILCgN1cmwYASABKAkSDQoFdGl0bGUYAiABKAkSEwoLZGVzY3JpcHRpb24YAyABKAkSDwoHcGljdHVyZRgEIAEoDCJICgZQYWNrZXQSEAoIZ3JlZXRpbmcYASABKAkSDQoFY2VudHMYAiABKAQSDgoGc2hhcmVzGAMgASgNEg0KBWVxdWFsGAQgASgIIlsKC1BhY2tldFJ1bGVzEgoKAmlkGAEgASgMEg0KBWNlbnRzGAIgASgEEg4KBnNoYXJlcxgDIAEoDRINCgVlcXVhbBgEIAEoCBISCgplbmRzX2F0X21zGAUgASgEImMKBFBvbGwSEAoIcXVlc3Rpb24YASABKAkSDwoHb3B0aW9ucxgCIAMoCRIPCgdzZXZlcmFsGAMgASgIEhEKCWFub255bW91cxgEIAEoCBIUCgxjbG9zZXNfYXRfbXMYBSABKAQiVgoJUG9sbFJ1bGVzEg8KB29wdGlvbnMYASABKA0SDwoHc2V2ZXJhbBgCIAEoCBIRCglhbm9ueW1vdXMYAyABKAgSFAoMY2xvc2VzX2F0X21zGAQgASgEIoACCgpBdHRhY2htZW50Eg4KBm9iamVjdBgBIAEoDBIMCgR0eXBlGAIgASgJEgwKBG5hbWUYAyABKAkSDAoEc2l6ZRgEIAEoBBINCgV3aWR0aBgFIAEoDRIOCgZoZWlnaHQYBiABKA0SEQoJdGh1bWJoYXNoGAcgASgMEhMKC2R1cmF0aW9uX21zGAggASgNEhAKCHdhdmVmb3JtGAkgASgMEhEKCXRodW1ibmFpbBgKIAEoDBIMCgNrZXkYtAEgASgMEg0KBGhhc2gYtQEgASgMEhYKDXRodW1ibmFpbF9rZXkYtgEgASgMEhcKDnRodW1ibmFpbF9oYXNoGLcBIAEoDCImCghKb2luQm9keRIMCgRuaWNrGAEgASgJEgwKBHJvbGUYAiABKA0iJgoKUmVuYW1lQm9keRIMCgRmcm9tGAEgASgJEgoKAnRvGAIgASgJIs8BCgpDcmVhdGVCb2R5EiQKBGtpbmQYASABKA4yFi5mb2xrbW9vdC52MS5Hcm91cEtpbmQSDAoEbmFtZRgCIAEoCRISCgptZW1iZXJfY2FwGAMgASgNEhkKEWhpc3RvcnlfZnJvbV9qb2luGAQgASgIEgwKBG5pY2sYBSABKAkSDAoEb3BlbhgGIAEoCBIWCg10aHJlYWRzX2FwYXJ0GPABIAEoCBIUCgttZW1iZXJzX3BpbhjxASABKAgSFAoLbWVtYmVyc19hZGQY8gEgASgIIhgKCFJvbGVCb2R5EgwKBHJvbGUYASABKA0iLQoITXV0ZUJvZHkSEAoIdW50aWxfbXMYASABKAQSDwoGcmVhc29uGKoBIAEoCSIrCgdCYW5Cb2R5EhAKCHVudGlsX21zGAEgASgEEg4KBnJlYXNvbhgCIAEoCSIwCghTbG93Qm9keRITCgtpbnRlcnZhbF9tcxgBIAEoBBIPCgZyZWFzb24YqgEgASgJIlMKC1Byb2ZpbGVCb2R5Eg8KB2NoYW5nZXMYASADKAwSLQoIc2V0dGluZ3MYAiABKAsyGy5mb2xrbW9vdC52MS5TZXR0aW5nc0NoYW5nZUoECAMQBCIrCg1Hcm91cERhdGFCb2R5EhEKBGRhdGEYAyABKAlIAIgBAUIHCgVfZGF0YSKSBAoOU2V0dGluZ3NDaGFuZ2USEQoEbmFtZRgBIAEoCUgAiAEBEhIKBXRvcGljGAIgASgJSAGIAQESGQoMYW5ub3VuY2VtZW50GAMgASgJSAKIAQESHAoUYW5ub3VuY2VtZW50X3ZlcnNpb24YBCABKAwSCwoDcGluGAUgASgEEg0KBXVucGluGAYgASgEEigKB3BpY3R1cmUYCiABKAsyFy5mb2xrbW9vdC52MS5BdHRhY2htZW50EhEKBG9wZW4YByABKAhIA4gBARIXCgptZW1iZXJfY2FwGAggASgNSASIAQESJgoFcnVsZXMYCSABKAsyFy5mb2xrbW9vdC52MS5Hcm91cFJ1bGVzEhQKB2tlZXBfbXMYbiABKARIBYgBARIaCg1rZWVwX21lc3NhZ2VzGG8gASgESAaIAQESFgoNdGhyZWFkc19hcGFydBjwASABKAgSGQoLbWVtYmVyc19waW4Y8QEgASgISAeIAQESKwoHY2FsbGVycxjyASABKA4yFC5mb2xrbW9vdC52MS5DYWxsZXJzSAiIAQFCBwoFX25hbWVCCAoGX3RvcGljQg8KDV9hbm5vdW5jZW1lbnRCBwoFX29wZW5CDQoLX21lbWJlcl9jYXBCCgoIX2tlZXBfbXNCEAoOX2tlZXBfbWVzc2FnZXNCDgoMX21lbWJlcnNfcGluQgoKCF9jYWxsZXJzImgKCkdyb3VwUnVsZXMSEwoLYWRtaW5zX3Bvc3QYASABKAgSEwoLbWVtYmVyc19hZGQYAiABKAgSFgoOZWRpdF93aXRoaW5fbXMYAyABKAQSGAoQcmVjYWxsX3dpdGhpbl9tcxgEIAEoBCKDAQoKTGlzdGVkQm9keRINCgVncm91cBgBIAEoDBIOCgZsaXN0ZWQYAiABKAgSEgoKc291cmNlX3NlcRgDIAEoBBIMCgRuYW1lGAQgASgJEhQKDHNvdXJjZV9xdWlldBgFIAEoBBIMCgRwZWVyGAYgASgMEhAKB2xlZnRfbXMYjAEgASgEIiIKBkNvdmVycxIMCgRmcm9tGAEgASgEEgoKAnRvGAIgASgEIkIKBUZsb29yEgsKA3NlcRgBIAEoBBINCgVjb3VudBgCIAEoBBINCgVjaGFpbhgDIAEoDBIOCgZhdF9hbGwYBCABKAQirAIKBEhlYWQSCwoDc2VxGAEgASgEEgsKA2hsYxgCIAEoBhINCgVjaGFpbhgDIAEoDBINCgVjb3VudBgEIAEoBBIOCgZhdF9hbGwYBSABKAQSIQoFZXBvY2gYBiABKAsyEi5mb2xrbW9vdC52MS5FcG9jaBIhCgVmbG9vchgHIAEoCzISLmZvbGttb290LnYxLkZsb29yEg8KB3ZlcnNpb24YCCABKAQSEwoLcm93c19kaWdlc3QYCSABKAwSEgoKcm93c19jb3VudBgKIAEoBBISCgp0b21ic3RvbmVzGAsgASgEEiEKBXN0YXJ0GAwgASgLMhIuZm9sa21vb3QudjEuRmxvb3ISJQoIYXJjaGl2ZWQY3AEgASgLMhIuZm9sa21vb3QudjEuRmxvb3IiSgoLQ3Vyc29yVmFsdWUSCwoDc2VxGAEgASgEEg0KBWNvdW50GAIgASgEEg4KBmF0X2FsbBgDIAEoBBIPCgZoaWRkZW4YlgEgASgEIh0KDkRlbGl2ZXJlZFZhbHVlEgsKA3NlcRgBIAEoBCLJAgoPTWVtYmVyQXV0aG9yaXR5EgsKA3NlcRgBIAEoBBIpCgZzdGF0dXMYAiABKA4yGS5mb2xrbW9vdC52MS5NZW1iZXJTdGF0dXMSHwoEcm9sZRgDIAEoDjIRLmZvbGttb290LnYxLlJvbGUSFgoObXV0ZWRfdW50aWxfbXMYBCABKAQSFAoMdmlzaWJsZV9mcm9tGAUgASgEEg0KBXF1aWV0GAYgASgEEhMKC2N1cnNvcl9iYXNlGAcgASgEEhEKCXBvc3RlZF9tcxgIIAEoBBITCgtjaGFuZ2VkX3NlcRgJIAEoBBISCgpvbmx5X2FkZGVkGAogASgIEhgKD2Jhbm5lZF91bnRpbF9tcxiqASABKAQSGQoQYmFubmVkX2FzX21lbWJlchi6ASABKAgSGgoRcmVtb3ZlZF9mcm9tX2NhbGwYvgEgASgEIo4BCgpNZW1iZXJTZWxmEgsKA2hsYxgBIAEoBhIMCgRub2RlGAIgASgNEgwKBG5pY2sYAyABKAkSDQoFbXV0ZWQYBCABKAgSDgoGcGlubmVkGAUgASgIEg4KBmhpZGRlbhgGIAEoCBIoCgZub3RpZnkYByABKA4yGC5mb2xrbW9vdC52MS5Ob3RpZnlBYm91dCJlCgtNZW1iZXJWYWx1ZRIvCglhdXRob3JpdHkYASABKAsyHC5mb2xrbW9vdC52MS5NZW1iZXJBdXRob3JpdHkSJQoEc2VsZhgCIAEoCzIXLmZvbGttb290LnYxLk1lbWJlclNlbGYilQUKCkdyb3VwVmFsdWUSCwoDc2VxGAEgASgEEiQKBGtpbmQYAiABKA4yFi5mb2xrbW9vdC52MS5Hcm91cEtpbmQSEQoJZGlzc29sdmVkGAMgASgIEhIKCm1lbWJlcl9jYXAYBCABKA0SGQoRaGlzdG9yeV9mcm9tX2pvaW4YBSABKAgSDAoEb3BlbhgGIAEoCBIUCgxtZW1iZXJfY291bnQYByABKA0SDAoEbmFtZRgIIAEoCRINCgVvd25lchgJIAEoDBIRCghpbXBvcnRlZBiMASABKAgSGgoRaW1wb3J0ZWRfbWVzc2FnZXMYmAIgASgEEg0KBXF1aWV0GAogASgEEg8KB3Nsb3dfbXMYCyABKAQSJgoFcnVsZXMYDCABKAsyFy5mb2xrbW9vdC52MS5Hcm91cFJ1bGVzEg8KB2tlZXBfbXMYbiABKAQSFQoNa2VlcF9tZXNzYWdlcxhvIAEoBBIPCgdwaWN0dXJlGA0gASgMEhIKCmFwcGxpY2FudHMYDiABKA0SDAoEZGF0YRgPIAEoCRIWCg10aHJlYWRzX2FwYXJ0GPABIAEoCBIUCgttZW1iZXJzX3BpbhjxASABKAgSJwoEY2FsbBi+ASABKAsyGC5mb2xrbW9vdC52MS5SdW5uaW5nQ2FsbBImCgdjYWxsZXJzGL8BIAEoDjIULmZvbGttb290LnYxLkNhbGxlcnMSMQoKdW5hbnN3ZXJlZBjAASABKAsyHC5mb2xrbW9vdC52MS5VbmFuc3dlcmVkQ2FsbHMSJwoDb2ZmGIQCIAMoDjIZLmZvbGttb290LnYxLkdyb3VwRmVhdHVyZRIPCgZmcm96ZW4YpAMgASgIEhMKCmZyb3plbl9obGMYpQMgASgGIkQKDEludml0ZXNWYWx1ZRIOCgZjaGFuZ2UYASABKAQSJAoHaW52aXRlcxgCIAMoCzITLmZvbGttb290LnYxLkludml0ZSLIAQoGSW52aXRlEg4KBnNlY3JldBgBIAEoDBIMCgR1c2VyGAIgASgMEgoKAmJ5GAMgASgMEhAKCHVudGlsX21zGAQgASgEEgwKBHVzZXMYBSABKA0SDAoEdXNlZBgGIAEoDRIQCghhcHByb3ZhbBgHIAEoCBIQCghhY2NvdW50cxgIIAEoCBIQCgdtYWRlX21zGPABIAEoBBIVCgxhY2NvdW50X2tpbmQY8QEgASgJEhkKEGFjY291bnRfdW50aWxfbXMY8gEgASgEIlkKCUJvdHNWYWx1ZRIOCgZjaGFuZ2UYASABKAQSLgoId2ViaG9va3MYAiADKAsyHC5mb2xrbW9vdC52MS5JbmNvbWluZ1dlYmhvb2sSDAoEYm90cxgDIAMoCSJNCg9JbmNvbWluZ1dlYmhvb2sSDAoEaGFzaBgBIAEoDBIMCgRuYW1lGAIgASgJEgoKAmJ5GAMgASgMEhIKCmNyZWF0ZWRfbXMYBCABKAQiawoOQXBwbGljYW50VmFsdWUSCwoDc2VxGAEgASgEEg0KBXF1aWV0GAIgASgEEg0KBXdhaXRzGAMgASgIEgwKBG5hbWUYBCABKAkSDgoGcmVhc29uGAUgASgJEhAKCGFza2VkX21zGAYgASgEImoKC0xpc3RlZFZhbHVlEhIKCnNvdXJjZV9zZXEYASABKAQSDgoGbGlzdGVkGAIgASgIEgwKBG5hbWUYAyABKAkSFAoMc291cmNlX3F1aWV0GAQgASgEEhMKCmpvaW5lZF9zZXEYhAIgASgEIi8KDkRlcGFydHVyZVZhbHVlEg8KB2xlZnRfbXMYASABKAQSDAoEbmFtZRgCIAEoCSLeAwoLUGVyc29uVmFsdWUSCwoDaGxjGAEgASgGEgwKBG5vZGUYAiABKA0SDAoEbmFtZRgDIAEoCRIOCgZjaG9zZW4YBCABKAgSEAoIdW5saXN0ZWQYBSABKAgSFAoMZnJpZW5kc19vbmx5GAYgASgIEhAKCGRpc2FibGVkGAcgASgIEhUKDXNpZ25lZF9vdXRfbXMYCCABKAQSCwoDc3ViGAkgASgJEg8KB3BpY3R1cmUYCiABKAwSEwoLcGljdHVyZV9obGMYCyABKAYSDgoGc3RhdHVzGAwgASgJEhIKCnN0YXR1c19obGMYDSABKAYSFwoOaGlkZXNfcmVjZWlwdHMYlgEgASgIEhUKDHJlY2VpcHRzX2hsYxiXASABKAYSDAoEZGF0YRgOIAEoCRIQCghkYXRhX2hsYxgPIAEoBhIUCgtkaXNhYmxlZF9tcxjwASABKAQSDQoEa2luZBiEAiABKAkSEQoIdW50aWxfbXMYhQIgASgEEhEKCGtpbmRfaGxjGIYCIAEoBhIrCgpxdWlldF90aW1lGPEBIAEoCzIWLmZvbGttb290LnYxLlF1aWV0VGltZRISCglxdWlldF9obGMY8gEgASgGEhIKCWVyYXNlZF9tcxi4AyABKAQibwoJUXVpZXRUaW1lEhMKC2Zyb21fbWludXRlGAEgASgNEhEKCXRvX21pbnV0ZRgCIAEoDRIMCgR6b25lGAMgASgJEhoKEnV0Y19vZmZzZXRfbWludXRlcxgEIAEoERIQCgh1bnRpbF9tcxgFIAEoBCKAAgoMQ29udGFjdFZhbHVlEg8KB2NoYW5nZWQYASABKAYSJgoEbWluZRgCIAEoCzIYLmZvbGttb290LnYxLkNvbnRhY3RIYWxmEigKBnRoZWlycxgDIAEoCzIYLmZvbGttb290LnYxLkNvbnRhY3RIYWxmEhAKCGFuc3dlcmVkGAQgASgGEg4KBnJlbWFyaxgFIAEoCRISCgpyZW1hcmtfaGxjGAYgASgGEg8KB2Jsb2NrZWQYByABKAgSEwoLYmxvY2tlZF9obGMYCCABKAYSMQoLaW52aXRhdGlvbnMYCSADKAsyHC5mb2xrbW9vdC52MS5JbnZpdGF0aW9uVmFsdWUiUAoPSW52aXRhdGlvblZhbHVlEg0KBWdyb3VwGAEgASgMEgwKBG5hbWUYAiABKAkSEAoIdW50aWxfbXMYAyABKAQSDgoGY2hhbmdlGAQgASgEIlQKC0NvbnRhY3RIYWxmEgsKA2hsYxgBIAEoBhINCgV3YW50cxgCIAEoCBIMCgR0ZXh0GAMgASgJEgwKBG5hbWUYBCABKAkSDQoFZW5kZWQYBSABKAYiDAoKVGltZXJWYWx1ZSIRCg9MYXRlSW1wb3J0VmFsdWUiHAoNU2VudEZpbGVWYWx1ZRILCgNzZXEYASABKAQi/AEKCE93blZhbHVlEg8KB2NoYW5nZWQYASABKAYSDQoFZHJhZnQYAiABKAkSDwoHZHJhZnRlZBgDIAEoBhIoCgZoaWRkZW4YBCADKAsyGC5mb2xrbW9vdC52MS5IaWRkZW5SYW5nZRIrCgdub3RpY2VzGAUgAygLMhouZm9sa21vb3QudjEuUHJpdmF0ZU5vdGljZRIWCg5tdXRlZF91bnRpbF9tcxgGIAEoBBIRCgltdXRlZF9obGMYByABKAYSDwoGZm9sZGVyGKoBIAEoCRIWCg1tYXJrZWRfdW5yZWFkGKsBIAEoCBIUCgt1bnJlYWRfZnJvbRjwASABKAQiSgoLSGlkZGVuUmFuZ2USDAoEZnJvbRgBIAEoBBIMCgRtb3JlGAIgASgEEg4KBmJlZm9yZRgDIAEoBBIPCgdjb3VudGVkGAQgASgEIqABCg1Qcml2YXRlTm90aWNlEgoKAmlkGAEgASgMEg4KBnNlbmRlchgCIAEoDBIMCgR0ZXh0GAMgASgJEg4KBmJlaGluZBgEIAEoBBINCgVhdF9tcxgFIAEoBBIQCgh1bnRpbF9tcxgGIAEoBBILCgNib3QYByABKAkSJwoFYWJvdXQYkAMgASgLMhcuZm9sa21vb3QudjEuQ2FzZU5vdGljZSLpAQoOUmVhY3Rpb25zVmFsdWUSDgoGY2hhbmdlGAEgASgEEioKBmNvdW50cxgCIAMoCzIaLmZvbGttb290LnYxLlJlYWN0aW9uQ291bnQSDgoGY2xvc2VkGAMgASgIEiQKBHBvbGwYBCABKAsyFi5mb2xrbW9vdC52MS5Qb2xsVmFsdWUSKAoGcGFja2V0GAUgASgLMhguZm9sa21vb3QudjEuUGFja2V0VmFsdWUSFAoLcmVwbGFjZWRfYnkYhAIgASgEEiUKBGNhbGwYvgEgASgLMhYuZm9sa21vb3QudjEuQ2FsbFZhbHVlIoIBCglDYWxsVmFsdWUSDgoGY2FtZXJhGAEgASgIEhMKC2Fuc3dlcmVkX21zGAIgASgEEhAKCGVuZGVkX21zGAMgASgEEg4KBnBlb3BsZRgEIAEoDRIQCghkZWNsaW5lZBgFIAEoCBIMCgRidXN5GB8gASgIEg4KBmZhaWxlZBggIAEoCCKGAQoLUnVubmluZ0NhbGwSCwoDc2VxGAEgASgEEg4KBmNhbWVyYRgCIAEoCBISCgpzdGFydGVkX21zGAMgASgEEhEKCWZvcndhcmRlchgEIAEoDRIQCghtb3ZlZF9tcxgFIAEoBBIQCghyYW5nX3NlcRgfIAEoBBIPCgdyYW5nX21zGCAgASgEIkEKD1VuYW5zd2VyZWRDYWxscxIOCgZjYWxsZXIYASABKAwSDQoFY291bnQYAiABKA0SDwoHbGFzdF9tcxgDIAEoBCKbAQoLUGFja2V0VmFsdWUSJwoFcnVsZXMYASABKAsyGC5mb2xrbW9vdC52MS5QYWNrZXRSdWxlcxInCgVzdGF0ZRgCIAEoDjIYLmZvbGttb290LnYxLlBhY2tldFN0YXRlEg0KBXRha2VuGAMgASgNEhMKC3Rha2VuX2NlbnRzGAQgASgEEhYKDnJldHVybmVkX2NlbnRzGAUgASgEImEKCVBvbGxWYWx1ZRIlCgVydWxlcxgBIAEoCzIWLmZvbGttb290LnYxLlBvbGxSdWxlcxINCgV2b3RlcxgCIAMoBBIOCgZ2b3RlcnMYAyABKAQSDgoGY2xvc2VkGAQgASgIIkAKBVRha2VuEg0KBWNlbnRzGAEgASgEEigKBnBhY2tldBgCIAEoCzIYLmZvbGttb290LnYxLlBhY2tldFZhbHVlIi0KDVJlYWN0aW9uQ291bnQSDQoFZW1vamkYASABKAkSDQoFY291bnQYAiABKAQi3AEKDVJlYWN0aW9uVmFsdWUSDgoGY2hhbmdlGAEgASgEEigKCXJlYWN0aW9ucxgCIAMoCzIVLmZvbGttb290LnYxLlJlYWN0aW9uEg8KB2Nob2ljZXMYAyADKA0SEQoJdm90ZWRfaGxjGAQgASgGEhMKC3NoYXJlX2NlbnRzGAUgASgEEhMKC3NoYXJlX2F0X21zGAYgASgEEi0KC3JpbmdfYW5zd2VyGL4BIAEoDjIXLmZvbGttb290LnYxLlJpbmdBbnN3ZXISFAoLcmluZ19kZXZpY2UYvwEgASgGIk8KDEFjY291bnRWYWx1ZRIOCgZjaGFuZ2UYASABKAQSDQoFY2VudHMYAiABKAQSIAoFaG9sZHMYAyADKAsyES5mb2xrbW9vdC52MS5Ib2xkIjkKBEhvbGQSDgoGcGFja2V0GAEgASgMEg0KBWNlbnRzGAIgASgEEhIKCmVuZHNfYXRfbXMYAyABKAQiLAoMUGF5bWVudFZhbHVlEg0KBWNlbnRzGAEgASgEEg0KBWF0X21zGAIgASgEIjcKCFJlYWN0aW9uEg0KBWVtb2ppGAEgASgJEgsKA2hsYxgCIAEoBhIPCgdyZW1vdmVkGAMgASgIItwQCgNSb3cSCwoDa2V5GAEgASgMEigKBWdyb3VwGAIgASgLMhcuZm9sa21vb3QudjEuR3JvdXBWYWx1ZUgAEioKBm1lbWJlchgDIAEoCzIYLmZvbGttb290LnYxLk1lbWJlclZhbHVlSAASKgoGY3Vyc29yGAQgASgLMhguZm9sa21vb3QudjEuQ3Vyc29yVmFsdWVIABIxCglkZWxpdmVyZWQYlgEgASgLMhsuZm9sa21vb3QudjEuRGVsaXZlcmVkVmFsdWVIABIRCgdwcm9maWxlGAUgASgMSAASKgoGbGlzdGVkGAYgASgLMhguZm9sa21vb3QudjEuTGlzdGVkVmFsdWVIABIxCglkZXBhcnR1cmUYjAEgASgLMhsuZm9sa21vb3QudjEuRGVwYXJ0dXJlVmFsdWVIABIqCgZwZXJzb24YByABKAsyGC5mb2xrbW9vdC52MS5QZXJzb25WYWx1ZUgAEiwKB2NvbnRhY3QYCCABKAsyGS5mb2xrbW9vdC52MS5Db250YWN0VmFsdWVIABIkCgNvd24YCSABKAsyFS5mb2xrbW9vdC52MS5Pd25WYWx1ZUgAEjAKCXJlYWN0aW9ucxgKIAEoCzIbLmZvbGttb290LnYxLlJlYWN0aW9uc1ZhbHVlSAASLgoIcmVhY3Rpb24YCyABKAsyGi5mb2xrbW9vdC52MS5SZWFjdGlvblZhbHVlSAASKAoFdGltZXIYbiABKAsyFy5mb2xrbW9vdC52MS5UaW1lclZhbHVlSAASNAoLbGF0ZV9pbXBvcnQYmAIgASgLMhwuZm9sa21vb3QudjEuTGF0ZUltcG9ydFZhbHVlSAASMAoJc2VudF9maWxlGJUDIAEoCzIaLmZvbGttb290LnYxLlNlbnRGaWxlVmFsdWVIABIsCgdhY2NvdW50GAwgASgLMhkuZm9sa21vb3QudjEuQWNjb3VudFZhbHVlSAASLAoHcGF5bWVudBgNIAEoCzIZLmZvbGttb290LnYxLlBheW1lbnRWYWx1ZUgAEiwKB2ludml0ZXMYDiABKAsyGS5mb2xrbW9vdC52MS5JbnZpdGVzVmFsdWVIABIwCglhcHBsaWNhbnQYDyABKAsyGy5mb2xrbW9vdC52MS5BcHBsaWNhbnRWYWx1ZUgAEiYKBHB1c2gYECABKAsyFi5mb2xrbW9vdC52MS5QdXNoVmFsdWVIABImCgRib3RzGBEgASgLMhYuZm9sa21vb3QudjEuQm90c1ZhbHVlSAASJwoEbm90ZRigASABKAsyFi5mb2xrbW9vdC52MS5Ob3RlVmFsdWVIABIvCghzdGlja2VycxihASABKAsyGi5mb2xrbW9vdC52MS5TdGlja2Vyc1ZhbHVlSAASMQoJc2NoZWR1bGVkGKIBIAEoCzIbLmZvbGttb290LnYxLlNjaGVkdWxlZFZhbHVlSAASOAoNbm90ZV92ZXJzaW9ucxijASABKAsyHi5mb2xrbW9vdC52MS5Ob3RlVmVyc2lvbnNWYWx1ZUgAEjQKC2NyZWRlbnRpYWxzGBIgASgLMh0uZm9sa21vb3QudjEuQ3JlZGVudGlhbHNWYWx1ZUgAEi4KCHNlc3Npb25zGBMgASgLMhouZm9sa21vb3QudjEuU2Vzc2lvbnNWYWx1ZUgAEi8KCGZvbGxvd2VkGPABIAEoCzIaLmZvbGttb290LnYxLkZvbGxvd2VkVmFsdWVIABIxCglmb2xsb3dlcnMY8QEgASgLMhsuZm9sa21vb3QudjEuRm9sbG93ZXJzVmFsdWVIABInCgRjYXNlGJADIAEoCzIWLmZvbGttb290LnYxLkNhc2VWYWx1ZUgAEjIKCmNhc2VfcGxhY2UYkQMgASgLMhsuZm9sa21vb3QudjEuQ2FzZVBsYWNlVmFsdWVIABI2CgxhdXRob3JfY2FzZXMYkgMgASgLMh0uZm9sa21vb3QudjEuQXV0aG9yQ2FzZXNWYWx1ZUgAEjIKCmNhc2VfY291bnQYkwMgASgLMhsuZm9sa21vb3QudjEuQ2FzZUNvdW50VmFsdWVIABI2Cgxhd2FpdGVkX2ZpbGUYlAMgASgLMh0uZm9sa21vb3QudjEuQXdhaXRlZEZpbGVWYWx1ZUgAEikKBXN3ZWVwGLgDIAEoCzIXLmZvbGttb290LnYxLlN3ZWVwVmFsdWVIABIxCglmb3Jnb3R0ZW4YuQMgASgLMhsuZm9sa21vb3QudjEuRm9yZ290dGVuVmFsdWVIABIpCgV0cmFjZRi6AyABKAsyFy5mb2xrbW9vdC52MS5UcmFjZVZhbHVlSAASMgoKZ3JvdXBfa2V5cxi0ASABKAsyGy5mb2xrbW9vdC52MS5Hcm91cEtleXNWYWx1ZUgAEjIKCmtleV9jb3BpZXMYtQEgASgLMhsuZm9sa21vb3QudjEuS2V5Q29waWVzVmFsdWVIABItCgdkZXZpY2VzGLYBIAEoCzIZLmZvbGttb290LnYxLkRldmljZXNWYWx1ZUgAEi4KCG93bl9rZXlzGLcBIAEoCzIZLmZvbGttb290LnYxLk93bktleXNWYWx1ZUgAEi4KCGtleV90cmVlGLgBIAEoCzIZLmZvbGttb290LnYxLktleVRyZWVWYWx1ZUgAEicKBHBhcnQY3AEgASgLMhYuZm9sa21vb3QudjEuUGFydFZhbHVlSAASKQoFbGlua3MY3QEgASgLMhcuZm9sa21vb3QudjEuTGlua3NWYWx1ZUgAEjIKCnN0YWxlX3BhcnQY3gEgASgLMhsuZm9sa21vb3QudjEuU3RhbGVQYXJ0VmFsdWVIAEIHCgV2YWx1ZSI0CglUb21ic3RvbmUSCwoDa2V5GAEgASgMEgsKA3NlcRgCIAEoBBINCgVxdWlldBgDIAEoBCraAgoES2luZBIUChBLSU5EX1VOU1BFQ0lGSUVEEAASEAoMS0lORF9NRVNTQUdFEAESDwoLS0lORF9BQ1RJT04QAhINCglLSU5EX0pPSU4QAxIOCgpLSU5EX0xFQVZFEAQSDwoLS0lORF9SRU5BTUUQBRIPCgtLSU5EX05PVElDRRAGEg8KC0tJTkRfQ1JFQVRFEAcSDQoJS0lORF9ST0xFEAgSDQoJS0lORF9NVVRFEAkSDAoIS0lORF9CQU4QChIOCgpLSU5EX1VOQkFOEAsSEAoMS0lORF9QUk9GSUxFEAwSDQoJS0lORF9FRElUEA0SDwoLS0lORF9SRUNBTEwQDhIRCg1LSU5EX0RJU1NPTFZFEA8SDwoLS0lORF9MSVNURUQQEBINCglLSU5EX1NMT1cQERIOCgpLSU5EX1JFS0VZEBQiBAgSEBIiBAgTEBMiBAgZEBkiBAgaEBoqKQoGQ2lwaGVyEg8KC0NJUEhFUl9OT05FEAASDgoKQ0lQSEVSX01MUxABKmkKCUdyb3VwS2luZBIaChZHUk9VUF9LSU5EX1VOU1BFQ0lGSUVEEAASFAoQR1JPVVBfS0lORF9HUk9VUBABEhUKEUdST1VQX0tJTkRfRElSRUNUEAISEwoPR1JPVVBfS0lORF9TRUxGEAMqcgoMTWVtYmVyU3RhdHVzEhYKEk1FTUJFUl9TVEFUVVNfTk9ORRAAEhgKFE1FTUJFUl9TVEFUVVNfTUVNQkVSEAESFgoSTUVNQkVSX1NUQVRVU19MRUZUEAISGAoUTUVNQkVSX1NUQVRVU19CQU5ORUQQAypaCgRSb2xlEg0KCVJPTEVfTk9ORRAAEhIKDlJPTEVfUkVBRF9PTkxZEAESDwoLUk9MRV9NRU1CRVIQAhIOCgpST0xFX0FETUlOEAMSDgoKUk9MRV9PV05FUhAEKnIKC05vdGlmeUFib3V0EhgKFE5PVElGWV9BQk9VVF9ERUZBVUxUEAASFAoQTk9USUZZX0FCT1VUX0FMTBABEhkKFU5PVElGWV9BQk9VVF9NRU5USU9OUxACEhgKFE5PVElGWV9BQk9VVF9OT1RISU5HEAMqggIKDEdyb3VwRmVhdHVyZRIdChlHUk9VUF9GRUFUVVJFX1VOU1BFQ0lGSUVEEAASFwoTR1JPVVBfRkVBVFVSRV9QT0xMUxABEhkKFUdST1VQX0ZFQVRVUkVfUEFDS0VUUxACEhcKE0dST1VQX0ZFQVRVUkVfTk9URVMQAxIaChZHUk9VUF9GRUFUVVJFX1NUSUNLRVJTEAQSGAoUR1JPVVBfRkVBVFVSRV9USU1FUlMQBRIZChVHUk9VUF9GRUFUVVJFX1RIUkVBRFMQBhIcChhHUk9VUF9GRUFUVVJFX1NDSEVEVUxJTkcQBxIXChNHUk9VUF9GRUFUVVJFX0ZJTEVTEAgqSAoHQ2FsbGVycxIVChFDQUxMRVJTX0VWRVJZQk9EWRAAEhIKDkNBTExFUlNfQURNSU5TEAESEgoOQ0FMTEVSU19OT0JPRFkQAipWCgpSaW5nQW5zd2VyEhQKEFJJTkdfQU5TV0VSX05PTkUQABIYChRSSU5HX0FOU1dFUl9BQ0NFUFRFRBABEhgKFFJJTkdfQU5TV0VSX0RFQ0xJTkVEEAIqbwoLUGFja2V0U3RhdGUSGAoUUEFDS0VUX1NUQVRFX1dBSVRJTkcQABIVChFQQUNLRVRfU1RBVEVfT1BFThABEhYKElBBQ0tFVF9TVEFURV9FTkRFRBACEhcKE1BBQ0tFVF9TVEFURV9VTlBBSUQQA2IGcHJvdG8z", [file_folkmoot_v1_accounts, file_folkmoot_v1_archive, file_folkmoot_v1_erasure, file_folkmoot_v1_keys, file_folkmoot_v1_push, file_folkmoot_v1_reports, file_folkmoot_v1_notes, file_folkmoot_v1_scheduled, file_folkmoot_v1_stickers, file_folkmoot_v1_threads]);
    EntryHeaderSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_entry, 1);
    SealedEntrySchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_entry, 3);
    ContentSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_entry, 4);
    PollSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_entry, 8);
    PollRulesSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_entry, 9);
    AttachmentSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_entry, 10);
    JoinBodySchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_entry, 11);
    RenameBodySchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_entry, 12);
    RoleBodySchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_entry, 14);
    MuteBodySchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_entry, 15);
    BanBodySchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_entry, 16);
    SlowBodySchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_entry, 17);
    ProfileBodySchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_entry, 18);
    SettingsChangeSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_entry, 20);
    GroupRulesSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_entry, 21);
    PacketValueSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_entry, 54);
    Role = /* @__PURE__ */ ((Role2) => {
      Role2[Role2["NONE"] = 0] = "NONE";
      Role2[Role2["READ_ONLY"] = 1] = "READ_ONLY";
      Role2[Role2["MEMBER"] = 2] = "MEMBER";
      Role2[Role2["ADMIN"] = 3] = "ADMIN";
      Role2[Role2["OWNER"] = 4] = "OWNER";
      return Role2;
    })(Role || {});
  }
});

// src/gen/folkmoot/v1/bots_pb.ts
var file_folkmoot_v1_bots, GetBotsSchema, CreateWebhookSchema, RevokeWebhookSchema;
var init_bots_pb = __esm({
  "src/gen/folkmoot/v1/bots_pb.ts"() {
    "use strict";
    init_codegenv2();
    init_entry_pb();
    file_folkmoot_v1_bots = /* @__PURE__ */ fileDesc("ChZmb2xrbW9vdC92MS9ib3RzLnByb3RvEgtmb2xrbW9vdC52MSIYCgdHZXRCb3RzEg0KBWdyb3VwGAEgASgMIlsKCUdyb3VwQm90cxIeCgRib3RzGAEgAygLMhAuZm9sa21vb3QudjEuQm90Ei4KCHdlYmhvb2tzGAIgAygLMhwuZm9sa21vb3QudjEuSW5jb21pbmdXZWJob29rIj4KA0JvdBIMCgRuYW1lGAEgASgJEikKCGNvbW1hbmRzGAIgAygLMhcuZm9sa21vb3QudjEuQm90Q29tbWFuZCIoCgpCb3RDb21tYW5kEgwKBG5hbWUYASABKAkSDAoEaGludBgCIAEoCSI8Cg1DcmVhdGVXZWJob29rEg0KBWdyb3VwGAEgASgMEg4KBnNlY3JldBgCIAEoDBIMCgRuYW1lGAMgASgJIhoKCk5ld1dlYmhvb2sSDAoEcGF0aBgBIAEoCSIsCg1SZXZva2VXZWJob29rEg0KBWdyb3VwGAEgASgMEgwKBGhhc2gYAiABKAxiBnByb3RvMw", [file_folkmoot_v1_entry]);
    GetBotsSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_bots, 0);
    CreateWebhookSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_bots, 4);
    RevokeWebhookSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_bots, 6);
  }
});

// src/gen/folkmoot/v1/calls_pb.ts
var file_folkmoot_v1_calls, StartCallSchema, AnswerRingSchema, JoinCallSchema, LeaveCallSchema;
var init_calls_pb = __esm({
  "src/gen/folkmoot/v1/calls_pb.ts"() {
    "use strict";
    init_codegenv2();
    init_entry_pb();
    file_folkmoot_v1_calls = /* @__PURE__ */ fileDesc("Chdmb2xrbW9vdC92MS9jYWxscy5wcm90bxILZm9sa21vb3QudjEijgEKCVN0YXJ0Q2FsbBINCgVncm91cBgBIAEoDBIVCg1jbGllbnRfbXNnX2lkGAIgASgMEg4KBmNhbWVyYRgDIAEoCBIMCgRyaW5nGAQgAygMEgwKBGJvZHkYBSABKAwSCwoDa2V5GAYgASgEEhEKCWtleV9jaGVjaxgHIAEoBhIPCgdydW5uaW5nGCEgASgEIlUKCkFuc3dlclJpbmcSDQoFZ3JvdXAYASABKAwSCwoDc2VxGAIgASgEEg4KBmFjY2VwdBgDIAEoCBINCgVzZWFscxgEIAEoCBIMCgRidXN5GB4gASgIIlIKCEpvaW5DYWxsEg0KBWdyb3VwGAEgASgMEgsKA3NlcRgCIAEoBBINCgVvZmZlchgDIAEoCRIMCgRzZWF0GAQgASgGEg0KBXNlYWxzGAUgASgIImcKCENhbGxTZWF0EgwKBHNlYXQYASABKAYSDgoGYW5zd2VyGAIgASgJEhEKCXJlbGF5X3VybBgDIAEoCRISCgpyZWxheV91c2VyGAQgASgJEhYKDnJlbGF5X3Bhc3N3b3JkGAUgASgJIjUKCUxlYXZlQ2FsbBINCgVncm91cBgBIAEoDBILCgNzZXEYAiABKAQSDAoEc2VhdBgDIAEoBiIYCgdHZXRDYWxsEg0KBWdyb3VwGAEgASgMIqABCghDYWxsSW5mbxImCgRjYWxsGAEgASgLMhguZm9sa21vb3QudjEuUnVubmluZ0NhbGwSDwoHcmluZ19tcxgCIAEoDRIOCgZjYWxsZXIYAyABKAwSEwoLY2FsbGVyX25hbWUYBCABKAkSJwoGcGVvcGxlGAUgAygLMhcuZm9sa21vb3QudjEuQ2FsbFBlcnNvbhINCgVzZWF0cxgGIAEoDSKOAQoKQ2FsbFBlcnNvbhIMCgRzZWF0GAEgASgGEgwKBHVzZXIYAiABKAwSDAoEbmFtZRgDIAEoCRISCgptaWNyb3Bob25lGAQgASgIEg4KBmNhbWVyYRgFIAEoCBIOCgZzY3JlZW4YBiABKAgSDAoEaGFuZBgHIAEoCBIUCgxyZWNvbm5lY3RpbmcYCCABKAhiBnByb3RvMw", [file_folkmoot_v1_entry]);
    StartCallSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_calls, 0);
    AnswerRingSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_calls, 1);
    JoinCallSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_calls, 2);
    LeaveCallSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_calls, 4);
  }
});

// src/gen/folkmoot/v1/contacts_pb.ts
var file_folkmoot_v1_contacts, SetCardSchema, UpdateContactSchema, GetContactsSchema;
var init_contacts_pb = __esm({
  "src/gen/folkmoot/v1/contacts_pb.ts"() {
    "use strict";
    init_codegenv2();
    file_folkmoot_v1_contacts = /* @__PURE__ */ fileDesc("Chpmb2xrbW9vdC92MS9jb250YWN0cy5wcm90bxILZm9sa21vb3QudjEiZwoHU2V0Q2FyZBIMCgRuYW1lGAEgASgJEhUKCHVubGlzdGVkGAIgASgISACIAQESGQoMZnJpZW5kc19vbmx5GAMgASgISAGIAQFCCwoJX3VubGlzdGVkQg8KDV9mcmllbmRzX29ubHkingEKDVVwZGF0ZUNvbnRhY3QSDAoEdXNlchgBIAEoDBITCgZmcmllbmQYAiABKAhIAIgBARIMCgR0ZXh0GAMgASgJEhMKBnJlbWFyaxgEIAEoCUgBiAEBEhQKB2Jsb2NrZWQYBSABKAhIAogBARIPCgdkZWNsaW5lGAYgASgMQgkKB19mcmllbmRCCQoHX3JlbWFya0IKCghfYmxvY2tlZCIqCgtHZXRDb250YWN0cxINCgVzaW5jZRgBIAEoBhIMCgRwYWdlGAIgASgMInMKCENvbnRhY3RzEiYKCGNvbnRhY3RzGAEgAygLMhQuZm9sa21vb3QudjEuQ29udGFjdBINCgVzaW5jZRgCIAEoBhIMCgRuZXh0GAMgASgMEiIKBGNhcmQYBCABKAsyFC5mb2xrbW9vdC52MS5TZXRDYXJkIuEBCgdDb250YWN0EgwKBHVzZXIYASABKAwSKAoFc3RhdGUYAiABKA4yGS5mb2xrbW9vdC52MS5Db250YWN0U3RhdGUSDAoEbmFtZRgDIAEoCRIMCgR0ZXh0GAQgASgJEgsKA2hsYxgFIAEoBhIQCgh1bnRpbF9tcxgGIAEoBBIOCgZyZW1hcmsYByABKAkSDwoHYmxvY2tlZBgIIAEoCBIPCgdjaGFuZ2VkGAkgASgGEjEKC2ludml0YXRpb25zGAogAygLMhwuZm9sa21vb3QudjEuR3JvdXBJbnZpdGF0aW9uIkAKD0dyb3VwSW52aXRhdGlvbhINCgVncm91cBgBIAEoDBIMCgRuYW1lGAIgASgJEhAKCHVudGlsX21zGAMgASgEKnEKDENvbnRhY3RTdGF0ZRIWChJDT05UQUNUX1NUQVRFX05PTkUQABIYChRDT05UQUNUX1NUQVRFX0ZSSUVORBABEhcKE0NPTlRBQ1RfU1RBVEVfQVNLRUQQAhIWChJDT05UQUNUX1NUQVRFX0FTS1MQA2IGcHJvdG8z");
    SetCardSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_contacts, 0);
    UpdateContactSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_contacts, 1);
    GetContactsSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_contacts, 2);
  }
});

// src/gen/folkmoot/v1/invites_pb.ts
var file_folkmoot_v1_invites, PreviewGroupSchema, JoinBySchema, ChangeInviteSchema, GetInvitesSchema, AnswerApplicantSchema;
var init_invites_pb = __esm({
  "src/gen/folkmoot/v1/invites_pb.ts"() {
    "use strict";
    init_codegenv2();
    init_entry_pb();
    file_folkmoot_v1_invites = /* @__PURE__ */ fileDesc("Chlmb2xrbW9vdC92MS9pbnZpdGVzLnByb3RvEgtmb2xrbW9vdC52MSItCgxQcmV2aWV3R3JvdXASDQoFZ3JvdXAYASABKAwSDgoGc2VjcmV0GAIgASgMIn4KDEdyb3VwUHJldmlldxINCgVncm91cBgBIAEoDBIMCgRuYW1lGAIgASgJEg8KB3BpY3R1cmUYAyABKAwSDwoHbWVtYmVycxgEIAEoDRIQCghhcHByb3ZhbBgFIAEoCBIOCgZtZW1iZXIYBiABKAgSDQoFYXNrZWQYByABKAgiRQoGSm9pbkJ5Eg0KBWdyb3VwGAEgASgMEg4KBnNlY3JldBgCIAEoDBIMCgRuaWNrGAMgASgJEg4KBnJlYXNvbhgEIAEoCSIzCgZKb2luZWQSDQoFZ3JvdXAYASABKAwSCwoDc2VxGAIgASgEEg0KBWFza2VkGAMgASgIIsMBCgxDaGFuZ2VJbnZpdGUSDQoFZ3JvdXAYASABKAwSDgoGc2VjcmV0GAIgASgMEgwKBHVzZXIYAyABKAwSEAoIdmFsaWRfbXMYBCABKAQSDAoEdXNlcxgFIAEoDRIQCghhcHByb3ZhbBgGIAEoCBIQCgh3aXRoZHJhdxgHIAEoCBIQCghhY2NvdW50cxgIIAEoCBIVCgxhY2NvdW50X2tpbmQY8AEgASgJEhkKEGFjY291bnRfdW50aWxfbXMY8QEgASgEIikKCkdldEludml0ZXMSDQoFZ3JvdXAYASABKAwSDAoEcGFnZRgCIAEoDCJpCgdJbnZpdGVzEiQKB2ludml0ZXMYASADKAsyEy5mb2xrbW9vdC52MS5JbnZpdGUSKgoKYXBwbGljYW50cxgCIAMoCzIWLmZvbGttb290LnYxLkFwcGxpY2FudBIMCgRuZXh0GAMgASgMIkkKCUFwcGxpY2FudBIMCgR1c2VyGAEgASgMEgwKBG5hbWUYAiABKAkSDgoGcmVhc29uGAMgASgJEhAKCGFza2VkX21zGAQgASgEIjsKD0Fuc3dlckFwcGxpY2FudBINCgVncm91cBgBIAEoDBIMCgR1c2VyGAIgASgMEgsKA2FkZBgDIAEoCGIGcHJvdG8z", [file_folkmoot_v1_entry]);
    PreviewGroupSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_invites, 0);
    JoinBySchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_invites, 2);
    ChangeInviteSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_invites, 4);
    GetInvitesSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_invites, 5);
    AnswerApplicantSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_invites, 8);
  }
});

// src/gen/folkmoot/v1/nearby_pb.ts
var file_folkmoot_v1_nearby, MeetSchema, EnterMeetingSchema, LeaveMeetingSchema;
var init_nearby_pb = __esm({
  "src/gen/folkmoot/v1/nearby_pb.ts"() {
    "use strict";
    init_codegenv2();
    file_folkmoot_v1_nearby = /* @__PURE__ */ fileDesc("Chhmb2xrbW9vdC92MS9uZWFyYnkucHJvdG8SC2ZvbGttb290LnYxIjkKBE1lZXQSDgoGZGlnaXRzGAEgASgJEiEKBXBsYWNlGAIgASgLMhIuZm9sa21vb3QudjEuUGxhY2UiPgoFUGxhY2USEAoIbGF0aXR1ZGUYASABKAESEQoJbG9uZ2l0dWRlGAIgASgBEhAKCGFjY3VyYWN5GAMgASgBIkEKDEVudGVyTWVldGluZxIOCgZkaWdpdHMYASABKAkSIQoFcGxhY2UYAiABKAsyEi5mb2xrbW9vdC52MS5QbGFjZSJBCgxMZWF2ZU1lZXRpbmcSDgoGZGlnaXRzGAEgASgJEiEKBXBsYWNlGAIgASgLMhIuZm9sa21vb3QudjEuUGxhY2UiPwoHTWVldGluZxIlCgZwZW9wbGUYASADKAsyFS5mb2xrbW9vdC52MS5BdHRlbmRlZRINCgVjb3VudBgCIAEoDSI3CghBdHRlbmRlZRIMCgR1c2VyGAEgASgMEgwKBG5hbWUYAiABKAkSDwoHZW50ZXJlZBgDIAEoCGIGcHJvdG8z");
    MeetSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_nearby, 0);
    EnterMeetingSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_nearby, 2);
    LeaveMeetingSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_nearby, 3);
  }
});

// src/gen/folkmoot/v1/own_pb.ts
var file_folkmoot_v1_own, UpdateOwnSchema, GetOwnSchema, TellMemberSchema;
var init_own_pb = __esm({
  "src/gen/folkmoot/v1/own_pb.ts"() {
    "use strict";
    init_codegenv2();
    init_entry_pb();
    file_folkmoot_v1_own = /* @__PURE__ */ fileDesc("ChVmb2xrbW9vdC92MS9vd24ucHJvdG8SC2ZvbGttb290LnYxIvcBCglVcGRhdGVPd24SDQoFZ3JvdXAYASABKAwSEgoFZHJhZnQYAiABKAlIAIgBARINCgVhZnRlchgDIAEoBhIMCgRoaWRlGAQgAygEEhAKCGNsZWFyX3RvGAUgASgEEhgKC211dGVfZm9yX21zGAYgASgESAGIAQESFAoGZm9sZGVyGKoBIAEoCUgCiAEBEhsKDW1hcmtlZF91bnJlYWQYqwEgASgISAOIAQESFAoLdW5yZWFkX2Zyb20Y8AEgASgEQggKBl9kcmFmdEIOCgxfbXV0ZV9mb3JfbXNCCQoHX2ZvbGRlckIQCg5fbWFya2VkX3VucmVhZCIlCgZHZXRPd24SDQoFc2luY2UYASABKAYSDAoEcGFnZRgCIAEoDCJPCglPd25TdGF0ZXMSJQoGZ3JvdXBzGAEgAygLMhUuZm9sa21vb3QudjEuT3duU3RhdGUSDQoFc2luY2UYAiABKAYSDAoEbmV4dBgDIAEoDCI/CghPd25TdGF0ZRINCgVncm91cBgBIAEoDBIkCgV2YWx1ZRgCIAEoCzIVLmZvbGttb290LnYxLk93blZhbHVlIk4KClRlbGxNZW1iZXISDQoFZ3JvdXAYASABKAwSFQoNY2xpZW50X21zZ19pZBgCIAEoDBIMCgR1c2VyGAMgASgMEgwKBHRleHQYBCABKAliBnByb3RvMw", [file_folkmoot_v1_entry]);
    UpdateOwnSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_own, 0);
    GetOwnSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_own, 1);
    TellMemberSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_own, 4);
  }
});

// src/gen/folkmoot/v1/responses_pb.ts
var file_folkmoot_v1_responses, ReactToSchema, VoteInSchema, EndPollSchema, SendPacketSchema, TakeShareSchema, GetBalanceSchema, GetResponsesSchema, ResponsesSchema, GetReactorsSchema;
var init_responses_pb = __esm({
  "src/gen/folkmoot/v1/responses_pb.ts"() {
    "use strict";
    init_codegenv2();
    init_entry_pb();
    file_folkmoot_v1_responses = /* @__PURE__ */ fileDesc("Chtmb2xrbW9vdC92MS9yZXNwb25zZXMucHJvdG8SC2ZvbGttb290LnYxIkQKB1JlYWN0VG8SDQoFZ3JvdXAYASABKAwSCwoDc2VxGAIgASgEEg0KBWVtb2ppGAMgASgJEg4KBnJlbW92ZRgEIAEoCCI1CgZWb3RlSW4SDQoFZ3JvdXAYASABKAwSCwoDc2VxGAIgASgEEg8KB2Nob2ljZXMYAyADKA0iJQoHRW5kUG9sbBINCgVncm91cBgBIAEoDBILCgNzZXEYAiABKAQigwEKClNlbmRQYWNrZXQSDQoFZ3JvdXAYASABKAwSFQoNY2xpZW50X21zZ19pZBgCIAEoDBIQCghncmVldGluZxgDIAEoCRINCgVjZW50cxgEIAEoBBIOCgZzaGFyZXMYBSABKA0SDQoFZXF1YWwYBiABKAgSDwoHc2Vjb25kcxgHIAEoDSInCglUYWtlU2hhcmUSDQoFZ3JvdXAYASABKAwSCwoDc2VxGAIgASgEIgwKCkdldEJhbGFuY2UiJwoHQmFsYW5jZRISCgVjZW50cxgBIAEoBEgAiAEBQggKBl9jZW50cyI3CgxHZXRSZXNwb25zZXMSDQoFZ3JvdXAYASABKAwSDAoEZnJvbRgCIAEoBBIKCgJ0bxgDIAEoBCJfCglSZXNwb25zZXMSDQoFZ3JvdXAYASABKAwSLwoIbWVzc2FnZXMYAiADKAsyHS5mb2xrbW9vdC52MS5NZXNzYWdlUmVzcG9uc2VzEhIKCmNvdW50ZWRfdG8YAyABKAQisQEKEE1lc3NhZ2VSZXNwb25zZXMSCwoDc2VxGAEgASgEEjAKCXJlYWN0aW9ucxgCIAEoCzIdLmZvbGttb290LnYxLk1lc3NhZ2VSZWFjdGlvbnMSJgoDb3duGAMgASgLMhkuZm9sa21vb3QudjEuT3duUmVhY3Rpb25zEg8KB3JlcGxpZXMYBCABKAQSEgoKbGFzdF9yZXBseRgFIAEoBBIRCghyZXBsaWVycxjwASADKAwixQEKEE1lc3NhZ2VSZWFjdGlvbnMSDgoGY2hhbmdlGAEgASgEEioKBmNvdW50cxgCIAMoCzIaLmZvbGttb290LnYxLlJlYWN0aW9uQ291bnQSJAoEcG9sbBgDIAEoCzIWLmZvbGttb290LnYxLlBvbGxWYWx1ZRIoCgZwYWNrZXQYBCABKAsyGC5mb2xrbW9vdC52MS5QYWNrZXRWYWx1ZRIlCgRjYWxsGL4BIAEoCzIWLmZvbGttb290LnYxLkNhbGxWYWx1ZSKCAQoMT3duUmVhY3Rpb25zEg4KBmNoYW5nZRgBIAEoBBINCgVlbW9qaRgCIAMoCRIPCgdjaG9pY2VzGAMgAygNEhMKC3NoYXJlX2NlbnRzGAQgASgEEi0KC3JpbmdfYW5zd2VyGL4BIAEoDjIXLmZvbGttb290LnYxLlJpbmdBbnN3ZXIiRgoLR2V0UmVhY3RvcnMSDQoFZ3JvdXAYASABKAwSCwoDc2VxGAIgASgEEg0KBWVtb2ppGAMgASgJEgwKBHBhZ2UYBCABKAwiTwoIUmVhY3RvcnMSDQoFZ3JvdXAYASABKAwSJgoIcmVhY3RvcnMYAiADKAsyFC5mb2xrbW9vdC52MS5SZWFjdG9yEgwKBG5leHQYAyABKAwiYQoHUmVhY3RvchIMCgR1c2VyGAEgASgMEg0KBWVtb2ppGAIgAygJEg8KB2Nob2ljZXMYAyADKA0SEwoLc2hhcmVfY2VudHMYBCABKAQSEwoLc2hhcmVfYXRfbXMYBSABKARiBnByb3RvMw", [file_folkmoot_v1_entry]);
    ReactToSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_responses, 0);
    VoteInSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_responses, 1);
    EndPollSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_responses, 2);
    SendPacketSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_responses, 3);
    TakeShareSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_responses, 4);
    GetBalanceSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_responses, 5);
    GetResponsesSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_responses, 7);
    ResponsesSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_responses, 8);
    GetReactorsSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_responses, 12);
  }
});

// src/gen/folkmoot/v1/search_pb.ts
var file_folkmoot_v1_search, SearchSchema, SearchResultsSchema, SearchHitSchema;
var init_search_pb = __esm({
  "src/gen/folkmoot/v1/search_pb.ts"() {
    "use strict";
    init_codegenv2();
    init_entry_pb();
    file_folkmoot_v1_search = /* @__PURE__ */ fileDesc("Chhmb2xrbW9vdC92MS9zZWFyY2gucHJvdG8SC2ZvbGttb290LnYxIrgBCgZTZWFyY2gSDQoFcXVlcnkYASABKAkSDQoFZ3JvdXAYAiABKAwSDgoGc2VuZGVyGAMgASgMEg0KBWhvbGRzGAQgASgNEhEKCWJlZm9yZV9tcxgFIAEoBBIQCghhZnRlcl9tcxgGIAEoBBITCgttZW50aW9uc19tZRgHIAEoCBIMCgRwYWdlGAggASgMEg0KBWxpbWl0GAkgASgNEhoKEnV0Y19vZmZzZXRfbWludXRlcxgKIAEoESJyCg1TZWFyY2hSZXN1bHRzEiQKBGhpdHMYASADKAsyFi5mb2xrbW9vdC52MS5TZWFyY2hIaXQSDAoEbmV4dBgCIAEoDBIaChJpbmNvbXBsZXRlX3JlZ2lvbnMYAyADKAkSEQoIYXJjaGl2ZWQYygIgASgIIo0BCglTZWFyY2hIaXQSDQoFZ3JvdXAYASABKAwSJwoFZW50cnkYAiABKAsyGC5mb2xrbW9vdC52MS5TZWFsZWRFbnRyeRIoCgZjaGFuZ2UYAyABKAsyGC5mb2xrbW9vdC52MS5TZWFsZWRFbnRyeRIPCgdzaW1pbGFyGAQgASgIEg0KBXdvcmRzGAUgAygJYgZwcm90bzM", [file_folkmoot_v1_entry]);
    SearchSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_search, 0);
    SearchResultsSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_search, 1);
    SearchHitSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_search, 2);
  }
});

// src/gen/folkmoot/v1/team_pb.ts
var file_folkmoot_v1_team, GetDirectorySchema;
var init_team_pb = __esm({
  "src/gen/folkmoot/v1/team_pb.ts"() {
    "use strict";
    init_codegenv2();
    file_folkmoot_v1_team = /* @__PURE__ */ fileDesc("ChZmb2xrbW9vdC92MS90ZWFtLnByb3RvEgtmb2xrbW9vdC52MSIlCghUZWFtSW5mbxIMCgRuYW1lGAEgASgJEgsKA29mZhgCIAMoCSJECgZSaWdodHMSDAoEa2luZBgBIAEoCRILCgNtYXkYAiADKAkSDQoFcmVhY2gYAyADKAkSEAoIdW50aWxfbXMYBCABKAQiSwoMR2V0RGlyZWN0b3J5Eg4KBmdyb3VwcxgBIAEoCBIOCgZzZWFyY2gYAiABKAkSDAoEcGFnZRgDIAEoDBINCgVsaW1pdBgEIAEoDSJWCglEaXJlY3RvcnkSLAoHZW50cmllcxgBIAMoCzIbLmZvbGttb290LnYxLkRpcmVjdG9yeUVudHJ5EgwKBG5leHQYAiABKAwSDQoFdG90YWwYAyABKA0iawoORGlyZWN0b3J5RW50cnkSCgoCaWQYASABKAwSDAoEbmFtZRgCIAEoCRIPCgdwaWN0dXJlGAMgASgMEg4KBnN0YXR1cxgEIAEoCRIPCgdtZW1iZXJzGAUgASgNEg0KBXRvcGljGAYgASgJYgZwcm90bzM");
    GetDirectorySchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_team, 2);
  }
});

// src/gen/folkmoot/v1/client_pb.ts
var file_folkmoot_v1_client, ClientFrameSchema, ServerFrameSchema, ErrorSchema, HelloSchema, ResumeSchema, WelcomeSchema, PingSchema, FindEdgesSchema, RoundTripSchema, SendSchema, ActivateSchema, DeactivateSchema, HistorySchema, MarkReadSchema, GetCursorsSchema, GetReceiptsSchema, GetReadersSchema, GetMessagesSchema, PreviewLinkSchema, GetPeopleSchema, GetDetailsSchema, UpdateDetailsSchema, FindUserSchema, GetMembersSchema, WatchPresenceSchema, TypingSchema, CreateGroupSchema, OpenDirectSchema, GetBanSchema, GetGroupSchema, ListGroupsSchema, GetUnreadSchema, UnreadSchema, GetSettingsSchema, SetGroupDataSchema, ChangeSettingsSchema, UpdateSelfSchema;
var init_client_pb = __esm({
  "src/gen/folkmoot/v1/client_pb.ts"() {
    "use strict";
    init_codegenv2();
    init_bots_pb();
    init_calls_pb();
    init_contacts_pb();
    init_entry_pb();
    init_invites_pb();
    init_keys_pb();
    init_nearby_pb();
    init_own_pb();
    init_push_pb();
    init_reports_pb();
    init_responses_pb();
    init_search_pb();
    init_notes_pb();
    init_scheduled_pb();
    init_stickers_pb();
    init_team_pb();
    init_threads_pb();
    file_folkmoot_v1_client = /* @__PURE__ */ fileDesc("Chhmb2xrbW9vdC92MS9jbGllbnQucHJvdG8SC2ZvbGttb290LnYxIrAiCgtDbGllbnRGcmFtZRIKCgJpZBgBIAEoBBIjCgVoZWxsbxgCIAEoCzISLmZvbGttb290LnYxLkhlbGxvSAASIQoEcGluZxgDIAEoCzIRLmZvbGttb290LnYxLlBpbmdIABIhCgRzZW5kGAQgASgLMhEuZm9sa21vb3QudjEuU2VuZEgAEikKCGFjdGl2YXRlGAUgASgLMhUuZm9sa21vb3QudjEuQWN0aXZhdGVIABItCgpkZWFjdGl2YXRlGAYgASgLMhcuZm9sa21vb3QudjEuRGVhY3RpdmF0ZUgAEicKB2hpc3RvcnkYByABKAsyFC5mb2xrbW9vdC52MS5IaXN0b3J5SAASKgoJbWFya19yZWFkGAggASgLMhUuZm9sa21vb3QudjEuTWFya1JlYWRIABIuCgtnZXRfY3Vyc29ycxgJIAEoCzIXLmZvbGttb290LnYxLkdldEN1cnNvcnNIABIuCgtnZXRfbWVtYmVycxgKIAEoCzIXLmZvbGttb290LnYxLkdldE1lbWJlcnNIABIwCgxjcmVhdGVfZ3JvdXAYCyABKAsyGC5mb2xrbW9vdC52MS5DcmVhdGVHcm91cEgAEioKCWdldF9ncm91cBgMIAEoCzIVLmZvbGttb290LnYxLkdldEdyb3VwSAASLgoLbGlzdF9ncm91cHMYDSABKAsyFy5mb2xrbW9vdC52MS5MaXN0R3JvdXBzSAASLgoLZ2V0X3Byb2ZpbGUYDiABKAsyFy5mb2xrbW9vdC52MS5HZXRQcm9maWxlSAASNAoOdXBkYXRlX3Byb2ZpbGUYDyABKAsyGi5mb2xrbW9vdC52MS5VcGRhdGVQcm9maWxlSAASJwoHZ29vZGJ5ZRgQIAEoCzIULmZvbGttb290LnYxLkdvb2RieWVIABIuCgtvcGVuX2RpcmVjdBgRIAEoCzIXLmZvbGttb290LnYxLk9wZW5EaXJlY3RIABIuCgt1cGRhdGVfc2VsZhgSIAEoCzIXLmZvbGttb290LnYxLlVwZGF0ZVNlbGZIABIuCgtkaWdlc3Rfcm93cxgTIAEoCzIXLmZvbGttb290LnYxLkRpZ2VzdFJvd3NIABIsCgpnZXRfdW5yZWFkGBQgASgLMhYuZm9sa21vb3QudjEuR2V0VW5yZWFkSAASMAoMZ2V0X3JlY2VpcHRzGBUgASgLMhguZm9sa21vb3QudjEuR2V0UmVjZWlwdHNIABIuCgtnZXRfcmVhZGVycxgWIAEoCzIXLmZvbGttb290LnYxLkdldFJlYWRlcnNIABI0Cg53YXRjaF9wcmVzZW5jZRgXIAEoCzIaLmZvbGttb290LnYxLldhdGNoUHJlc2VuY2VIABIlCgZ0eXBpbmcYGCABKAsyEy5mb2xrbW9vdC52MS5UeXBpbmdIABIsCgpmaW5kX2VkZ2VzGBkgASgLMhYuZm9sa21vb3QudjEuRmluZEVkZ2VzSAASKAoIcmVhY3RfdG8YGiABKAsyFC5mb2xrbW9vdC52MS5SZWFjdFRvSAASMgoNZ2V0X3Jlc3BvbnNlcxgbIAEoCzIZLmZvbGttb290LnYxLkdldFJlc3BvbnNlc0gAEjAKDGdldF9yZWFjdG9ycxgcIAEoCzIYLmZvbGttb290LnYxLkdldFJlYWN0b3JzSAASMAoMZ2V0X21lc3NhZ2VzGB0gASgLMhguZm9sa21vb3QudjEuR2V0TWVzc2FnZXNIABIxCgxwcmV2aWV3X2xpbmsYlgEgASgLMhguZm9sa21vb3QudjEuUHJldmlld0xpbmtIABImCgZzZWFyY2gYggEgASgLMhMuZm9sa21vb3QudjEuU2VhcmNoSAASLAoKZ2V0X3Blb3BsZRgeIAEoCzIWLmZvbGttb290LnYxLkdldFBlb3BsZUgAEioKCWZpbmRfdXNlchgfIAEoCzIVLmZvbGttb290LnYxLkZpbmRVc2VySAASKAoIc2V0X2NhcmQYICABKAsyFC5mb2xrbW9vdC52MS5TZXRDYXJkSAASJgoHdm90ZV9pbhghIAEoCzITLmZvbGttb290LnYxLlZvdGVJbkgAEigKCGVuZF9wb2xsGCIgASgLMhQuZm9sa21vb3QudjEuRW5kUG9sbEgAEjAKDGdldF9zZXR0aW5ncxgjIAEoCzIYLmZvbGttb290LnYxLkdldFNldHRpbmdzSAASNgoPY2hhbmdlX3NldHRpbmdzGCQgASgLMhsuZm9sa21vb3QudjEuQ2hhbmdlU2V0dGluZ3NIABIzCg5zZXRfZ3JvdXBfZGF0YRgqIAEoCzIZLmZvbGttb290LnYxLlNldEdyb3VwRGF0YUgAEi4KC2dldF9kZXRhaWxzGCsgASgLMhcuZm9sa21vb3QudjEuR2V0RGV0YWlsc0gAEjQKDnVwZGF0ZV9kZXRhaWxzGCwgASgLMhouZm9sa21vb3QudjEuVXBkYXRlRGV0YWlsc0gAEi4KC3NlbmRfcGFja2V0GC0gASgLMhcuZm9sa21vb3QudjEuU2VuZFBhY2tldEgAEiwKCnRha2Vfc2hhcmUYLiABKAsyFi5mb2xrbW9vdC52MS5UYWtlU2hhcmVIABIuCgtnZXRfYmFsYW5jZRgvIAEoCzIXLmZvbGttb290LnYxLkdldEJhbGFuY2VIABI0Cg51cGRhdGVfY29udGFjdBgoIAEoCzIaLmZvbGttb290LnYxLlVwZGF0ZUNvbnRhY3RIABIwCgxnZXRfY29udGFjdHMYKSABKAsyGC5mb2xrbW9vdC52MS5HZXRDb250YWN0c0gAEiwKCnVwZGF0ZV9vd24YMiABKAsyFi5mb2xrbW9vdC52MS5VcGRhdGVPd25IABImCgdnZXRfb3duGDMgASgLMhMuZm9sa21vb3QudjEuR2V0T3duSAASLgoLdGVsbF9tZW1iZXIYNCABKAsyFy5mb2xrbW9vdC52MS5UZWxsTWVtYmVySAASMgoNcHJldmlld19ncm91cBg3IAEoCzIZLmZvbGttb290LnYxLlByZXZpZXdHcm91cEgAEiYKB2pvaW5fYnkYOCABKAsyEy5mb2xrbW9vdC52MS5Kb2luQnlIABIyCg1jaGFuZ2VfaW52aXRlGDkgASgLMhkuZm9sa21vb3QudjEuQ2hhbmdlSW52aXRlSAASLgoLZ2V0X2ludml0ZXMYOiABKAsyFy5mb2xrbW9vdC52MS5HZXRJbnZpdGVzSAASOAoQYW5zd2VyX2FwcGxpY2FudBg7IAEoCzIcLmZvbGttb290LnYxLkFuc3dlckFwcGxpY2FudEgAEiEKBG1lZXQYPCABKAsyES5mb2xrbW9vdC52MS5NZWV0SAASMgoNZW50ZXJfbWVldGluZxg9IAEoCzIZLmZvbGttb290LnYxLkVudGVyTWVldGluZ0gAEjIKDWxlYXZlX21lZXRpbmcYPiABKAsyGS5mb2xrbW9vdC52MS5MZWF2ZU1lZXRpbmdIABIoCghnZXRfcHVzaBg/IAEoCzIULmZvbGttb290LnYxLkdldFB1c2hIABIoCghzZXRfcHVzaBhAIAEoCzIULmZvbGttb290LnYxLlNldFB1c2hIABIoCghnZXRfYm90cxhBIAEoCzIULmZvbGttb290LnYxLkdldEJvdHNIABI0Cg5jcmVhdGVfd2ViaG9vaxhCIAEoCzIaLmZvbGttb290LnYxLkNyZWF0ZVdlYmhvb2tIABI0Cg5yZXZva2Vfd2ViaG9vaxhDIAEoCzIaLmZvbGttb290LnYxLlJldm9rZVdlYmhvb2tIABIrCglnZXRfbm90ZXMYoAEgASgLMhUuZm9sa21vb3QudjEuR2V0Tm90ZXNIABIpCghnZXRfbm90ZRihASABKAsyFC5mb2xrbW9vdC52MS5HZXROb3RlSAASLQoKd3JpdGVfbm90ZRiiASABKAsyFi5mb2xrbW9vdC52MS5Xcml0ZU5vdGVIABIvCgtkZWxldGVfbm90ZRijASABKAsyFy5mb2xrbW9vdC52MS5EZWxldGVOb3RlSAASMQoMZ2V0X3N0aWNrZXJzGKQBIAEoCzIYLmZvbGttb290LnYxLkdldFN0aWNrZXJzSAASLwoLYWRkX3N0aWNrZXIYpQEgASgLMhcuZm9sa21vb3QudjEuQWRkU3RpY2tlckgAEjUKDnJlbW92ZV9zdGlja2VyGKYBIAEoCzIaLmZvbGttb290LnYxLlJlbW92ZVN0aWNrZXJIABIzCg1nZXRfc2NoZWR1bGVkGKcBIAEoCzIZLmZvbGttb290LnYxLkdldFNjaGVkdWxlZEgAEioKCHNjaGVkdWxlGKgBIAEoCzIVLmZvbGttb290LnYxLlNjaGVkdWxlSAASLgoKcmVzY2hlZHVsZRipASABKAsyFy5mb2xrbW9vdC52MS5SZXNjaGVkdWxlSAASNQoOZWRpdF9zY2hlZHVsZWQYqgEgASgLMhouZm9sa21vb3QudjEuRWRpdFNjaGVkdWxlZEgAEigKCHNldF9hd2F5GCUgASgLMhQuZm9sa21vb3QudjEuU2V0QXdheUgAEi8KC21hcmtfdGhyZWFkGPABIAEoCzIXLmZvbGttb290LnYxLk1hcmtUaHJlYWRIABIrCglnZXRfaW5ib3gY8QEgASgLMhUuZm9sa21vb3QudjEuR2V0SW5ib3hIABIzCg1nZXRfZGlyZWN0b3J5GPIBIAEoCzIZLmZvbGttb290LnYxLkdldERpcmVjdG9yeUgAEicKB2dldF9iYW4Y8wEgASgLMhMuZm9sa21vb3QudjEuR2V0QmFuSAASLwoLc2VuZF9yZXBvcnQYkAMgASgLMhcuZm9sa21vb3QudjEuU2VuZFJlcG9ydEgAEjMKDWFuc3dlcl9ub3RpY2UYkQMgASgLMhkuZm9sa21vb3QudjEuQW5zd2VyTm90aWNlSAASJAoFcmVrZXkYtAEgASgLMhIuZm9sa21vb3QudjEuUmVrZXlIABI0Cg5nZXRfZ3JvdXBfa2V5cxi1ASABKAsyGS5mb2xrbW9vdC52MS5HZXRHcm91cEtleXNIABI0Cg5nZXRfa2V5X2NvcGllcxi2ASABKAsyGS5mb2xrbW9vdC52MS5HZXRLZXlDb3BpZXNIABI0Cg5naXZlX3VwX2xlYXZlcxi3ASABKAsyGS5mb2xrbW9vdC52MS5HaXZlVXBMZWF2ZXNIABIvCgtnZXRfZGV2aWNlcxi4ASABKAsyFy5mb2xrbW9vdC52MS5HZXREZXZpY2VzSAASMAoMZ2V0X293bl9rZXlzGLkBIAEoCzIXLmZvbGttb290LnYxLkdldE93bktleXNIABIvCgtzZXRfZGV2aWNlcxi6ASABKAsyFy5mb2xrbW9vdC52MS5TZXREZXZpY2VzSAASOwoRcmVwb3J0X3VucmVhZGFibGUYuwEgASgLMh0uZm9sa21vb3QudjEuUmVwb3J0VW5yZWFkYWJsZUgAEi0KCnN0YXJ0X2NhbGwYvgEgASgLMhYuZm9sa21vb3QudjEuU3RhcnRDYWxsSAASLwoLYW5zd2VyX3JpbmcYvwEgASgLMhcuZm9sa21vb3QudjEuQW5zd2VyUmluZ0gAEisKCWpvaW5fY2FsbBjAASABKAsyFS5mb2xrbW9vdC52MS5Kb2luQ2FsbEgAEi0KCmxlYXZlX2NhbGwYwQEgASgLMhYuZm9sa21vb3QudjEuTGVhdmVDYWxsSAASKQoIZ2V0X2NhbGwYwgEgASgLMhQuZm9sa21vb3QudjEuR2V0Q2FsbEgAQgkKB3JlcXVlc3Qi3RcKC1NlcnZlckZyYW1lEgoKAmlkGAEgASgEEiMKBWVycm9yGAIgASgLMhIuZm9sa21vb3QudjEuRXJyb3JIABInCgd3ZWxjb21lGAMgASgLMhQuZm9sa21vb3QudjEuV2VsY29tZUgAEiEKBHBvbmcYBCABKAsyES5mb2xrbW9vdC52MS5Qb25nSAASIQoEc2VudBgFIAEoCzIRLmZvbGttb290LnYxLlNlbnRIABIrCglhY3RpdmF0ZWQYBiABKAsyFi5mb2xrbW9vdC52MS5BY3RpdmF0ZWRIABIdCgJvaxgHIAEoCzIPLmZvbGttb290LnYxLk9rSAASJAoDbG9nGAggASgLMhUuZm9sa21vb3QudjEuTG9nU2xpY2VIABInCgdjdXJzb3JzGAkgASgLMhQuZm9sa21vb3QudjEuQ3Vyc29yc0gAEicKB21lbWJlcnMYCiABKAsyFC5mb2xrbW9vdC52MS5NZW1iZXJzSAASMgoNZ3JvdXBfY3JlYXRlZBgLIAEoCzIZLmZvbGttb290LnYxLkdyb3VwQ3JlYXRlZEgAEicKBWdyb3VwGAwgASgLMhYuZm9sa21vb3QudjEuR3JvdXBJbmZvSAASJQoGZ3JvdXBzGA0gASgLMhMuZm9sa21vb3QudjEuR3JvdXBzSAASJwoHcHJvZmlsZRgOIAEoCzIULmZvbGttb290LnYxLlByb2ZpbGVIABIlCgZkaWdlc3QYDyABKAsyEy5mb2xrbW9vdC52MS5EaWdlc3RIABIlCgZ1bnJlYWQYECABKAsyEy5mb2xrbW9vdC52MS5VbnJlYWRIABIpCghyZWNlaXB0cxgRIAEoCzIVLmZvbGttb290LnYxLlJlY2VpcHRzSAASJwoHcmVhZGVycxgSIAEoCzIULmZvbGttb290LnYxLlJlYWRlcnNIABIrCglwcmVzZW5jZXMYEyABKAsyFi5mb2xrbW9vdC52MS5QcmVzZW5jZXNIABIjCgVlZGdlcxgUIAEoCzISLmZvbGttb290LnYxLkVkZ2VzSAASKwoJcmVzcG9uc2VzGBUgASgLMhYuZm9sa21vb3QudjEuUmVzcG9uc2VzSAASKQoIcmVhY3RvcnMYFiABKAsyFS5mb2xrbW9vdC52MS5SZWFjdG9yc0gAEikKCG1lc3NhZ2VzGBcgASgLMhUuZm9sa21vb3QudjEuTWVzc2FnZXNIABIxCgxsaW5rX3ByZXZpZXcYlgEgASgLMhguZm9sa21vb3QudjEuTGlua1ByZXZpZXdIABI1Cg5zZWFyY2hfcmVzdWx0cxiCASABKAsyGi5mb2xrbW9vdC52MS5TZWFyY2hSZXN1bHRzSAASJQoGcGVvcGxlGBggASgLMhMuZm9sa21vb3QudjEuUGVvcGxlSAASKQoIc2V0dGluZ3MYGSABKAsyFS5mb2xrbW9vdC52MS5TZXR0aW5nc0gAEiUKA293bhgaIAEoCzIWLmZvbGttb290LnYxLk93blN0YXRlc0gAEiMKBXRha2VuGB0gASgLMhIuZm9sa21vb3QudjEuVGFrZW5IABInCgdiYWxhbmNlGB4gASgLMhQuZm9sa21vb3QudjEuQmFsYW5jZUgAEikKCGNvbnRhY3RzGBsgASgLMhUuZm9sa21vb3QudjEuQ29udGFjdHNIABIyCg1ncm91cF9wcmV2aWV3GDMgASgLMhkuZm9sa21vb3QudjEuR3JvdXBQcmV2aWV3SAASJQoGam9pbmVkGDQgASgLMhMuZm9sa21vb3QudjEuSm9pbmVkSAASJwoHaW52aXRlcxg1IAEoCzIULmZvbGttb290LnYxLkludml0ZXNIABInCgdtZWV0aW5nGDggASgLMhQuZm9sa21vb3QudjEuTWVldGluZ0gAEiwKCnB1c2hfb2ZmZXIYOSABKAsyFi5mb2xrbW9vdC52MS5QdXNoT2ZmZXJIABIsCgpncm91cF9ib3RzGDogASgLMhYuZm9sa21vb3QudjEuR3JvdXBCb3RzSAASJAoFbm90ZXMYoAEgASgLMhIuZm9sa21vb3QudjEuTm90ZXNIABIvCghzdGlja2VycxihASABKAsyGi5mb2xrbW9vdC52MS5TdGlja2Vyc1ZhbHVlSAASMQoJc2NoZWR1bGVkGKIBIAEoCzIbLmZvbGttb290LnYxLlNjaGVkdWxlZFZhbHVlSAASLgoLbmV3X3dlYmhvb2sYOyABKAsyFy5mb2xrbW9vdC52MS5OZXdXZWJob29rSAASJAoFaW5ib3gY8AEgASgLMhIuZm9sa21vb3QudjEuSW5ib3hIABIsCglkaXJlY3RvcnkY8QEgASgLMhYuZm9sa21vb3QudjEuRGlyZWN0b3J5SAASIAoDYmFuGPIBIAEoCzIQLmZvbGttb290LnYxLkJhbkgAEi0KCmdyb3VwX2tleXMYtAEgASgLMhYuZm9sa21vb3QudjEuR3JvdXBLZXlzSAASLQoKa2V5X2NvcGllcxi1ASABKAsyFi5mb2xrbW9vdC52MS5LZXlDb3BpZXNIABIoCgdkZXZpY2VzGLYBIAEoCzIULmZvbGttb290LnYxLkRldmljZXNIABIpCghvd25fa2V5cxi3ASABKAsyFC5mb2xrbW9vdC52MS5Pd25LZXlzSAASKwoJY2FsbF9zZWF0GL4BIAEoCzIVLmZvbGttb290LnYxLkNhbGxTZWF0SAASJgoEY2FsbBi/ASABKAsyFS5mb2xrbW9vdC52MS5DYWxsSW5mb0gAEiUKBm1hcmtlZBhSIAEoCzITLmZvbGttb290LnYxLk1hcmtlZEgAEhIKCGRlZmxhdGVkGFEgASgMSAASJwoHZGVsaXZlchggIAEoCzIULmZvbGttb290LnYxLkRlbGl2ZXJIABIhCgRidW1wGCEgASgLMhEuZm9sa21vb3QudjEuQnVtcEgAEiMKBWJ1bXBzGFAgASgLMhIuZm9sa21vb3QudjEuQnVtcHNIABIfCgNnYXAYIiABKAsyEC5mb2xrbW9vdC52MS5HYXBIABIwCgxyb3dzX2NoYW5nZWQYIyABKAsyGC5mb2xrbW9vdC52MS5Sb3dzQ2hhbmdlZEgAEicKB2Nsb3NpbmcYJCABKAsyFC5mb2xrbW9vdC52MS5DbG9zaW5nSAASLgoLYWNjZXNzX2xvc3QYJSABKAsyFy5mb2xrbW9vdC52MS5BY2Nlc3NMb3N0SAASKwoJdGVudGF0aXZlGCYgASgLMhYuZm9sa21vb3QudjEuVGVudGF0aXZlSAASMgoQcHJlc2VuY2VfY2hhbmdlZBgnIAEoCzIWLmZvbGttb290LnYxLlByZXNlbmNlc0gAEicKB2JhcnJpZXIYKCABKAsyFC5mb2xrbW9vdC52MS5CYXJyaWVySAASMgoNc3RyZWFtX2hlYWRlchgpIAEoCzIZLmZvbGttb290LnYxLlN0cmVhbUhlYWRlckgAEjMKEXJlc3BvbnNlc19jaGFuZ2VkGCogASgLMhYuZm9sa21vb3QudjEuUmVzcG9uc2VzSAASNAoPcHJvZmlsZV9jaGFuZ2VkGCsgASgLMhkuZm9sa21vb3QudjEuR3JvdXBQcm9maWxlSAASLAoNbm90ZXNfY2hhbmdlZBijASABKAsyEi5mb2xrbW9vdC52MS5Ob3Rlc0gAEjEKEGNvbnRhY3RzX2NoYW5nZWQYLSABKAsyFS5mb2xrbW9vdC52MS5Db250YWN0c0gAEi0KC293bl9jaGFuZ2VkGC4gASgLMhYuZm9sa21vb3QudjEuT3duU3RhdGVzSAASNwoPdGhyZWFkc19jaGFuZ2VkGPMBIAEoCzIbLmZvbGttb290LnYxLlRocmVhZHNDaGFuZ2VkSAASMQoMa2V5c19jaGFuZ2VkGLgBIAEoCzIYLmZvbGttb290LnYxLktleXNDaGFuZ2VkSAASJAoFZmFjZXMYUyABKAsyEy5mb2xrbW9vdC52MS5QZW9wbGVIAEIGCgRib2R5Il8KBUVycm9yEgwKBGNvZGUYASABKA0SDAoEbmFtZRgCIAEoCRIPCgdtZXNzYWdlGAMgASgJEhEKCXRlbXBvcmFyeRgEIAEoCBIWCg5yZXRyeV9hZnRlcl9tcxgFIAEoBCKzAgoFSGVsbG8SEwoLdmVyc2lvbl9taW4YASABKA0SEwoLdmVyc2lvbl9tYXgYAiABKA0SEAoIZmVhdHVyZXMYAyADKAkSDQoFdG9rZW4YBCABKAkSDgoGZGV2aWNlGAUgASgGEg4KBmNsaWVudBgGIAEoCRIVCg1jaGFuZ2VkX3NpbmNlGAcgASgMEiMKBmFjdGl2ZRgIIAMoCzITLmZvbGttb290LnYxLlJlc3VtZRIMCgRhd2F5GAkgASgIEg0KBXZpc2l0GAogASgIEiAKA293bhgLIAEoCzITLmZvbGttb290LnYxLkdldE93bhIqCghjb250YWN0cxgMIAEoCzIYLmZvbGttb290LnYxLkdldENvbnRhY3RzEgoKAm1lGA0gASgIEgwKBGtleXMYDiABKAgiXQoGUmVzdW1lEg0KBWdyb3VwGAEgASgMEgsKA3NlcRgCIAEoBBINCgVjaGFpbhgDIAEoDBIoCgdvcGVuaW5nGAQgASgLMhcuZm9sa21vb3QudjEuR2V0T3BlbmluZyJHCgpHZXRPcGVuaW5nEhcKD3Byb2ZpbGVfdmVyc2lvbhgBIAEoDBIRCglyZXNwb25zZXMYAiABKA0SDQoFaW5ib3gYAyABKAgi/QEKB09wZW5pbmcSJAoEaW5mbxgBIAEoCzIWLmZvbGttb290LnYxLkdyb3VwSW5mbxIqCgdwcm9maWxlGAIgASgLMhkuZm9sa21vb3QudjEuR3JvdXBQcm9maWxlEiMKBmFkbWlucxgDIAMoCzITLmZvbGttb290LnYxLk1lbWJlchIpCglyZXNwb25zZXMYBCABKAsyFi5mb2xrbW9vdC52MS5SZXNwb25zZXMSFgoOcmVzcG9uc2VzX2Zyb20YBSABKAQSIQoFaW5ib3gYBiABKAsyEi5mb2xrbW9vdC52MS5JbmJveBIVCg1oYXNfc2NoZWR1bGVkGAcgASgIIrMECgdXZWxjb21lEg8KB3ZlcnNpb24YASABKA0SEAoIZmVhdHVyZXMYAiADKAkSDAoEdXNlchgDIAEoDBIMCgRub2RlGAQgASgNEg4KBnJlZ2lvbhgFIAEoCRINCgVzdGFtcBgGIAEoBhIUCgxoZWFydGJlYXRfbXMYByABKA0SJAoHY2hhbmdlZBgIIAEoCzITLmZvbGttb290LnYxLkdyb3VwcxImCgZhY3RpdmUYCSADKAsyFi5mb2xrbW9vdC52MS5BY3RpdmF0ZWQSEQoJbWF4X2ZyYW1lGAogASgNEg8KB2NsdXN0ZXIYCyABKAkSIQoFZWRnZXMYDCABKAsyEi5mb2xrbW9vdC52MS5FZGdlcxIkCgR0ZWFtGPABIAEoCzIVLmZvbGttb290LnYxLlRlYW1JbmZvEiQKBnJpZ2h0cxjxASABKAsyEy5mb2xrbW9vdC52MS5SaWdodHMSMAoKZW5jcnlwdGlvbhi0ASABKA4yGy5mb2xrbW9vdC52MS5FbmNyeXB0aW9uTW9kZRIOCgVjYWxscxi+ASABKAgSIwoDb3duGA0gASgLMhYuZm9sa21vb3QudjEuT3duU3RhdGVzEicKCGNvbnRhY3RzGA4gASgLMhUuZm9sa21vb3QudjEuQ29udGFjdHMSHwoCbWUYDyABKAsyEy5mb2xrbW9vdC52MS5QZXJzb24SIgoEa2V5cxgQIAEoCzIULmZvbGttb290LnYxLk93bktleXMiBgoEUGluZyIVCgRQb25nEg0KBXN0YW1wGAEgASgGIgQKAk9rIgkKB0dvb2RieWUiFwoHU2V0QXdheRIMCgRhd2F5GAEgASgIIjgKCUZpbmRFZGdlcxIrCgtyb3VuZF90cmlwcxgBIAMoCzIWLmZvbGttb290LnYxLlJvdW5kVHJpcCIlCglSb3VuZFRyaXASDAoEbm9kZRgBIAEoDRIKCgJtcxgCIAEoDSI+CgVFZGdlcxIkCgVlZGdlcxgBIAMoCzIVLmZvbGttb290LnYxLkVkZ2VJbmZvEg8KB21lYXN1cmUYAiABKAgiYwoIRWRnZUluZm8SDAoEbm9kZRgBIAEoDRIPCgdhZGRyZXNzGAIgASgJEg4KBnJlZ2lvbhgDIAEoCRIVCg1yb3VuZF90cmlwX21zGAQgASgNEhEKCWNob3Nlbl9ieRgFIAEoCSLTAwoEU2VuZBINCgVncm91cBgBIAEoDBIVCg1jbGllbnRfbXNnX2lkGAIgASgMEh8KBGtpbmQYAyABKA4yES5mb2xrbW9vdC52MS5LaW5kEgwKBGJvZHkYBCABKAwSEAoIbWVudGlvbnMYBSADKAwSFAoMbWVudGlvbnNfYWxsGAYgASgIEg4KBnRocmVhZBgHIAEoBBIOCgZ0YXJnZXQYCCABKAQSEAoIcmVwbHlfdG8YCSABKAQSFQoNZXhwaXJlc19hdF9tcxgKIAEoBBIPCgdrZWVwX21zGG4gASgEEiMKBmNpcGhlchgLIAEoDjITLmZvbGttb290LnYxLkNpcGhlchIPCgdzdWJqZWN0GAwgASgMEhYKDWFsc29faW5fZ3JvdXAY8AEgASgIEhkKEHJlbW92ZWRfbWVudGlvbnMY9AEgAygMEh8KFnJlbW92ZXNfbWVudGlvbl9vZl9hbGwY9QEgASgIEhEKCGJhc2VkX29uGIQCIAEoBBIMCgNrZXkYtAEgASgEEhIKCWtleV9jaGVjaxi1ASABKAYSDgoFZmlsZXMYtgEgAygMEiUKBHBvbGwYtwEgASgLMhYuZm9sa21vb3QudjEuUG9sbFJ1bGVzIlEKBFNlbnQSCwoDc2VxGAEgASgEEgsKA2hsYxgCIAEoBhIKCgJpZBgDIAEoDBIRCglkdXBsaWNhdGUYBCABKAgSEAoIYWNjZXB0ZWQYBSABKAgiLwoIQWN0aXZhdGUSIwoGZ3JvdXBzGAEgAygLMhMuZm9sa21vb3QudjEuUmVzdW1lIhwKCkRlYWN0aXZhdGUSDgoGZ3JvdXBzGAEgAygMIvoBCglBY3RpdmF0ZWQSDQoFZ3JvdXAYASABKAwSHwoEaGVhZBgCIAEoCzIRLmZvbGttb290LnYxLkhlYWQSDwoHcmVzdW1lZBgDIAEoCBIRCglsaXZlX2Zyb20YBCABKAQSKAoGY3Vyc29yGAUgASgLMhguZm9sa21vb3QudjEuQ3Vyc29yVmFsdWUSFAoMdmlzaWJsZV9mcm9tGAYgASgEEiEKBWVycm9yGAcgASgLMhIuZm9sa21vb3QudjEuRXJyb3ISDwoHa2VlcF9tcxhuIAEoBBIlCgdvcGVuaW5nGAggASgLMhQuZm9sa21vb3QudjEuT3BlbmluZyJYCgdIaXN0b3J5Eg0KBWdyb3VwGAEgASgMEg0KBWFmdGVyGAIgASgEEg4KBmJlZm9yZRgDIAEoBBINCgVsaW1pdBgEIAEoDRIQCghiYWNrd2FyZBgFIAEoCCKuAQoITG9nU2xpY2USDQoFZ3JvdXAYASABKAwSIwoGY292ZXJzGAIgASgLMhMuZm9sa21vb3QudjEuQ292ZXJzEhQKDGNoYWluX2JlZm9yZRgDIAEoDBIpCgdlbnRyaWVzGAQgAygLMhguZm9sa21vb3QudjEuU2VhbGVkRW50cnkSHwoEaGVhZBgFIAEoCzIRLmZvbGttb290LnYxLkhlYWQSDAoEZ29uZRgGIAEoCCImCghNYXJrUmVhZBINCgVncm91cBgBIAEoDBILCgNzZXEYAiABKAQiGgoGTWFya2VkEhAKCHBhdXNlX21zGAEgASgNIioKCkdldEN1cnNvcnMSDQoFZ3JvdXAYASABKAwSDQoFdXNlcnMYAiADKAwiRAoKVXNlckN1cnNvchIMCgR1c2VyGAEgASgMEigKBmN1cnNvchgCIAEoCzIYLmZvbGttb290LnYxLkN1cnNvclZhbHVlImgKB0N1cnNvcnMSDQoFZ3JvdXAYASABKAwSKAoHY3Vyc29ycxgCIAMoCzIXLmZvbGttb290LnYxLlVzZXJDdXJzb3ISJAoJZGVsaXZlcmVkGJYBIAMoCzIQLmZvbGttb290LnYxLlJvdyIqCgtHZXRSZWNlaXB0cxINCgVncm91cBgBIAEoDBIMCgRzZXFzGAIgAygEIjsKCFJlY2VpcHRzEg0KBWdyb3VwGAEgASgMEg8KB3JlYWRlcnMYAiADKAQSDwoHbWVtYmVycxgDIAEoBCJVCgpHZXRSZWFkZXJzEg0KBWdyb3VwGAEgASgMEgsKA3NlcRgCIAEoBBIOCgZ1bnJlYWQYAyABKAgSDAoEcGFnZRgEIAEoDBINCgVsaW1pdBgFIAEoDSJMCgdSZWFkZXJzEg0KBWdyb3VwGAEgASgMEiQKB21lbWJlcnMYAiADKAsyEy5mb2xrbW9vdC52MS5NZW1iZXISDAoEbmV4dBgDIAEoDCJpCgtHZXRNZXNzYWdlcxINCgVncm91cBgBIAEoDBIMCgRzZXFzGAIgAygEEg4KBnRocmVhZBgDIAEoBBIOCgZiZWZvcmUYBCABKAQSDQoFbGltaXQYBSABKA0SDgoFYXRfbXMY8AEgASgEIpMBCghNZXNzYWdlcxINCgVncm91cBgBIAEoDBIpCgdlbnRyaWVzGAIgAygLMhguZm9sa21vb3QudjEuU2VhbGVkRW50cnkSKQoHY2hhbmdlcxgDIAMoCzIYLmZvbGttb290LnYxLlNlYWxlZEVudHJ5EgwKBG1vcmUYBCABKAgSFAoLc2VxX2F0X3RpbWUY8AEgASgEIhoKC1ByZXZpZXdMaW5rEgsKA3VybBgBIAEoCSIaCglHZXRQZW9wbGUSDQoFdXNlcnMYASADKAwiGwoKR2V0RGV0YWlscxINCgV1c2VycxgBIAMoDCK3AQoNVXBkYXRlRGV0YWlscxIoCgdwaWN0dXJlGAEgASgLMhcuZm9sa21vb3QudjEuQXR0YWNobWVudBITCgZzdGF0dXMYAiABKAlIAIgBARIcCg5oaWRlc19yZWNlaXB0cxiWASABKAhIAYgBARIrCgpxdWlldF90aW1lGPABIAEoCzIWLmZvbGttb290LnYxLlF1aWV0VGltZUIJCgdfc3RhdHVzQhEKD19oaWRlc19yZWNlaXB0cyIbCghGaW5kVXNlchIPCgdzdWJqZWN0GAEgASgJIi0KBlBlb3BsZRIjCgZwZW9wbGUYASADKAsyEy5mb2xrbW9vdC52MS5QZXJzb24i3wEKBlBlcnNvbhIMCgR1c2VyGAEgASgMEgwKBG5hbWUYAiABKAkSDwoHcGljdHVyZRgDIAEoDBIOCgZzdGF0dXMYBCABKAkSDAoEZGF0YRgFIAEoCRIXCg5oaWRlc19yZWNlaXB0cxiWASABKAgSDwoGZXJhc2VkGLgDIAEoCBIRCghkaXNhYmxlZBiEAiABKAgSDQoEa2luZBiFAiABKAkSEQoIdW50aWxfbXMYhgIgASgEEisKCnF1aWV0X3RpbWUY8AEgASgLMhYuZm9sa21vb3QudjEuUXVpZXRUaW1lIrIBCgpHZXRNZW1iZXJzEg0KBWdyb3VwGAEgASgMEgwKBHBhZ2UYAiABKAwSDQoFbGltaXQYAyABKA0SJwoFb3JkZXIYBCABKA4yGC5mb2xrbW9vdC52MS5NZW1iZXJPcmRlchIfCgRyb2xlGAUgASgOMhEuZm9sa21vb3QudjEuUm9sZRIOCgZwcmVmaXgYBiABKAkSDQoFdXNlcnMYDCADKAwSDwoGYmFubmVkGKoBIAEoCCI9CglSb2xlQ291bnQSHwoEcm9sZRgBIAEoDjIRLmZvbGttb290LnYxLlJvbGUSDwoHbWVtYmVycxgCIAEoBCI/CgZNZW1iZXISDAoEdXNlchgBIAEoDBInCgV2YWx1ZRgCIAEoCzIYLmZvbGttb290LnYxLk1lbWJlclZhbHVlInQKB01lbWJlcnMSDQoFZ3JvdXAYASABKAwSJAoHbWVtYmVycxgCIAMoCzITLmZvbGttb290LnYxLk1lbWJlchIMCgRuZXh0GAMgASgMEiYKBmNvdW50cxgEIAMoCzIWLmZvbGttb290LnYxLlJvbGVDb3VudCItCg1XYXRjaFByZXNlbmNlEg0KBWdyb3VwGAEgASgMEg0KBXVzZXJzGAIgAygMIkQKCVByZXNlbmNlcxINCgVncm91cBgBIAEoDBIoCgV1c2VycxgCIAMoCzIZLmZvbGttb290LnYxLlVzZXJQcmVzZW5jZSI8CgxVc2VyUHJlc2VuY2USDAoEdXNlchgBIAEoDBIOCgZvbmxpbmUYAiABKAgSDgoGdHlwaW5nGAMgASgIIigKBlR5cGluZxINCgVncm91cBgBIAEoDBIPCgdzdG9wcGVkGAIgASgIIrkBCgtDcmVhdGVHcm91cBIVCg1jbGllbnRfbXNnX2lkGAEgASgMEgwKBG5hbWUYAiABKAkSDgoGcmVnaW9uGAMgASgJEhIKCm1lbWJlcl9jYXAYBCABKA0SGQoRaGlzdG9yeV9mcm9tX2pvaW4YBSABKAgSDAoEb3BlbhgGIAEoCBIMCgRuaWNrGAcgASgJEhYKDXRocmVhZHNfYXBhcnQY8AEgASgIEhIKCWVuY3J5cHRlZBi0ASABKAgiKgoMR3JvdXBDcmVhdGVkEg0KBWdyb3VwGAEgASgMEgsKA3NlcRgCIAEoBCJdCgpPcGVuRGlyZWN0EgwKBHBlZXIYASABKAwSFQoNY2xpZW50X21zZ19pZBgCIAEoDBIWCg10aHJlYWRzX2FwYXJ0GPABIAEoCBISCgllbmNyeXB0ZWQYtAEgASgIIhcKBkdldEJhbhINCgVncm91cBgBIAEoDCI1CgNCYW4SDAoEbmFtZRgBIAEoCRIOCgZyZWFzb24YAiABKAkSEAoIdW50aWxfbXMYAyABKAQiGQoIR2V0R3JvdXASDQoFZ3JvdXAYASABKAwiwQEKCUdyb3VwSW5mbxINCgVncm91cBgBIAEoDBImCgV2YWx1ZRgCIAEoCzIXLmZvbGttb290LnYxLkdyb3VwVmFsdWUSHwoEaGVhZBgDIAEoCzIRLmZvbGttb290LnYxLkhlYWQSDAoEaG9tZRgEIAEoCRIkCgJtZRgFIAEoCzIYLmZvbGttb290LnYxLk1lbWJlclZhbHVlEigKBmN1cnNvchgGIAEoCzIYLmZvbGttb290LnYxLkN1cnNvclZhbHVlImIKCkxpc3RHcm91cHMSDAoEcGFnZRgBIAEoDBINCgVsaW1pdBgCIAEoDRIVCg1sYXN0X21lc3NhZ2VzGAMgASgIEg4KBmdyb3VwcxgEIAMoDBIQCgd0aHJlYWRzGPABIAEoCCKABAoMR3JvdXBTdW1tYXJ5Eg0KBWdyb3VwGAEgASgMEgwKBG5hbWUYAiABKAkSHwoEaGVhZBgDIAEoCzIRLmZvbGttb290LnYxLkhlYWQSKAoGY3Vyc29yGAQgASgLMhguZm9sa21vb3QudjEuQ3Vyc29yVmFsdWUSDgoGdW5yZWFkGAUgASgEEg4KBmxpc3RlZBgGIAEoCBIOCgZhdF9hbGwYByABKAQSEAoIbWVudGlvbnMYCCABKAQSJgoEbGFzdBgJIAEoCzIYLmZvbGttb290LnYxLkxhc3RNZXNzYWdlEgwKBHBlZXIYCiABKAwSDQoFbXV0ZWQYCyABKAgSDgoGcGlubmVkGAwgASgIEg4KBmhpZGRlbhgNIAEoCBIPCgdwaWN0dXJlGBQgASgMEgwKBGRhdGEYFyABKAkSKAoGbm90aWZ5GBYgASgOMhguZm9sa21vb3QudjEuTm90aWZ5QWJvdXQSDwoHbWVtYmVycxgOIAEoDRISCgphcHBsaWNhbnRzGBUgASgNEhAKB3RocmVhZHMY8AEgASgNEhgKD3RocmVhZF9tZW50aW9ucxjxASABKA0SFgoNZWRpdF9tZW50aW9ucxjyASABKA0SFAoGam9pbmVkGIQCIAEoBEgAiAEBEg4KBXdhaXRzGLQBIAEoCEIJCgdfam9pbmVkIvABCgtMYXN0TWVzc2FnZRILCgNzZXEYASABKAQSCwoDaGxjGAIgASgGEh8KBGtpbmQYAyABKA4yES5mb2xrbW9vdC52MS5LaW5kEg4KBnNlbmRlchgEIAEoDBIMCgRuaWNrGAUgASgJEgwKBHRleHQYBiABKAkSEwoLZXJhc2VfYXRfbXMYbiABKAQSEAoIcmVjYWxsZWQYByABKAgSKAoFZW50cnkYtAEgASgLMhguZm9sa21vb3QudjEuU2VhbGVkRW50cnkSKQoGY2hhbmdlGLUBIAEoCzIYLmZvbGttb290LnYxLlNlYWxlZEVudHJ5InoKBkdyb3VwcxIpCgZncm91cHMYASADKAsyGS5mb2xrbW9vdC52MS5Hcm91cFN1bW1hcnkSFQoNY2hhbmdlZF9zaW5jZRgCIAEoDBIMCgRuZXh0GAMgASgMEg0KBXdob2xlGAQgASgIEhEKCHdpdGhoZWxkGLQBIAEoDSIZCglHZXRVbnJlYWQSDAoEcGFnZRgBIAEoDCJOCgtVbnJlYWRDb3VudBINCgVncm91cBgBIAEoDBIOCgZ1bnJlYWQYAiABKAQSDgoGYXRfYWxsGAMgASgEEhAKCG1lbnRpb25zGAQgASgEIlEKBlVucmVhZBIoCgZncm91cHMYASADKAsyGC5mb2xrbW9vdC52MS5VbnJlYWRDb3VudBIPCgd1bmtub3duGAIgAygMEgwKBG5leHQYAyABKAwiHAoLR2V0U2V0dGluZ3MSDQoFZ3JvdXAYASABKAwiXgoIU2V0dGluZ3MSJgoFdmFsdWUYASABKAsyFy5mb2xrbW9vdC52MS5Hcm91cFZhbHVlEioKB3Byb2ZpbGUYAiABKAsyGS5mb2xrbW9vdC52MS5Hcm91cFByb2ZpbGUibwoMR3JvdXBQcm9maWxlEg0KBWdyb3VwGAEgASgMEgwKBG5hbWUYAiABKAkSDQoFdG9waWMYAyABKAkSFAoMYW5ub3VuY2VtZW50GAQgASgJEgwKBHBpbnMYBSADKAQSDwoHdmVyc2lvbhgGIAEoDCJCCgxTZXRHcm91cERhdGESDQoFZ3JvdXAYASABKAwSFQoNY2xpZW50X21zZ19pZBgCIAEoDBIMCgRkYXRhGAMgASgJImMKDkNoYW5nZVNldHRpbmdzEg0KBWdyb3VwGAEgASgMEhUKDWNsaWVudF9tc2dfaWQYAiABKAwSKwoGY2hhbmdlGAMgASgLMhsuZm9sa21vb3QudjEuU2V0dGluZ3NDaGFuZ2UiGwoKR2V0UHJvZmlsZRINCgVncm91cBgBIAEoDCIqCgdQcm9maWxlEg0KBWdyb3VwGAEgASgMEhAKCGRvY3VtZW50GAIgASgMIkYKDVVwZGF0ZVByb2ZpbGUSDQoFZ3JvdXAYASABKAwSFQoNY2xpZW50X21zZ19pZBgCIAEoDBIPCgdjaGFuZ2VzGAMgAygMIkIKClVwZGF0ZVNlbGYSDQoFZ3JvdXAYASABKAwSJQoEc2VsZhgCIAEoCzIXLmZvbGttb290LnYxLk1lbWJlclNlbGYiGwoKRGlnZXN0Um93cxINCgVncm91cBgBIAEoDCJnCgZEaWdlc3QSDQoFZ3JvdXAYASABKAwSDAoEcm93cxgCIAEoDBIPCgdtZW1iZXJzGAMgASgMEg8KB2N1cnNvcnMYBCABKAwSDwoHcHJvZmlsZRgFIAEoDBINCgVjb3VudBgGIAEoBCJoCgdEZWxpdmVyEg0KBWdyb3VwGAEgASgMEiMKBmNvdmVycxgCIAEoCzITLmZvbGttb290LnYxLkNvdmVycxIpCgdlbnRyaWVzGAMgAygLMhguZm9sa21vb3QudjEuU2VhbGVkRW50cnkiWQoEQnVtcBINCgVncm91cBgBIAEoDBIfCgRoZWFkGAIgASgLMhEuZm9sa21vb3QudjEuSGVhZBIOCgZ1bnJlYWQYAyABKAQSEQoJbWVudGlvbmVkGAQgASgIIikKBUJ1bXBzEiAKBWJ1bXBzGAEgAygLMhEuZm9sa21vb3QudjEuQnVtcCI1CgNHYXASDQoFZ3JvdXAYASABKAwSHwoEaGVhZBgCIAEoCzIRLmZvbGttb290LnYxLkhlYWQiPAoLUm93c0NoYW5nZWQSDQoFZ3JvdXAYASABKAwSHgoEcm93cxgCIAMoCzIQLmZvbGttb290LnYxLlJvdyJiCgdDbG9zaW5nEgwKBGNvZGUYASABKA0SDgoGcmVhc29uGAIgASgJEhYKDnJldHJ5X2FmdGVyX21zGAMgASgEEiEKBWVkZ2VzGAQgASgLMhIuZm9sa21vb3QudjEuRWRnZXMiKQoKQWNjZXNzTG9zdBINCgVncm91cBgBIAEoDBIMCgRjb2RlGAIgASgNIjAKDFN0cmVhbUhlYWRlchIOCgZzdHJlYW0YASABKA0SEAoIYmFycmllcnMYAiABKA0iGQoHQmFycmllchIOCgZzdHJlYW0YASABKA0ibAoJVGVudGF0aXZlEg0KBWdyb3VwGAEgASgMEikKB2VudHJpZXMYAiADKAsyGC5mb2xrbW9vdC52MS5TZWFsZWRFbnRyeRIlCgdzZXR0bGVkGAMgAygLMhQuZm9sa21vb3QudjEuU2V0dGxlZCKJAQoHU2V0dGxlZBIOCgZzZW5kZXIYASABKAwSDgoGZGV2aWNlGAIgASgGEhUKDWNsaWVudF9tc2dfaWQYAyABKAwSCwoDc2VxGAQgASgEEgsKA2hsYxgFIAEoBhIKCgJpZBgGIAEoDBIhCgVlcnJvchgHIAEoCzISLmZvbGttb290LnYxLkVycm9yKlIKC01lbWJlck9yZGVyEhUKEU1FTUJFUl9PUkRFUl9VU0VSEAASFQoRTUVNQkVSX09SREVSX1JPTEUQARIVChFNRU1CRVJfT1JERVJfTklDSxACYgZwcm90bzM", [file_folkmoot_v1_bots, file_folkmoot_v1_calls, file_folkmoot_v1_contacts, file_folkmoot_v1_entry, file_folkmoot_v1_invites, file_folkmoot_v1_keys, file_folkmoot_v1_nearby, file_folkmoot_v1_own, file_folkmoot_v1_push, file_folkmoot_v1_reports, file_folkmoot_v1_responses, file_folkmoot_v1_search, file_folkmoot_v1_notes, file_folkmoot_v1_scheduled, file_folkmoot_v1_stickers, file_folkmoot_v1_team, file_folkmoot_v1_threads]);
    ClientFrameSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 0);
    ServerFrameSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 1);
    ErrorSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 2);
    HelloSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 3);
    ResumeSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 4);
    WelcomeSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 7);
    PingSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 8);
    FindEdgesSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 13);
    RoundTripSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 14);
    SendSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 17);
    ActivateSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 19);
    DeactivateSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 20);
    HistorySchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 22);
    MarkReadSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 24);
    GetCursorsSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 26);
    GetReceiptsSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 29);
    GetReadersSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 31);
    GetMessagesSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 33);
    PreviewLinkSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 35);
    GetPeopleSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 36);
    GetDetailsSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 37);
    UpdateDetailsSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 38);
    FindUserSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 39);
    GetMembersSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 42);
    WatchPresenceSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 46);
    TypingSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 49);
    CreateGroupSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 50);
    OpenDirectSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 52);
    GetBanSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 53);
    GetGroupSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 55);
    ListGroupsSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 57);
    GetUnreadSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 61);
    UnreadSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 63);
    GetSettingsSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 64);
    SetGroupDataSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 67);
    ChangeSettingsSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 68);
    UpdateSelfSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_client, 72);
  }
});

// src/ids.ts
function base32Encode(bytes2) {
  let text = "";
  let window = 0;
  let bits = 0;
  for (const byte of bytes2) {
    window = (window << 8 | byte) & 4095;
    bits += 8;
    while (bits >= 5) {
      bits -= 5;
      text += ALPHABET[window >> bits & 31];
    }
  }
  if (bits > 0) text += ALPHABET[window << 5 - bits & 31];
  return text;
}
function base32Decode(text, length) {
  if (text.length !== Math.ceil(length * 8 / 5)) return void 0;
  const bytes2 = new Uint8Array(length);
  let window = 0;
  let bits = 0;
  let at = 0;
  for (const c of text) {
    const value = ALPHABET.indexOf(c);
    if (value < 0) return void 0;
    window = (window << 5 | value) & 4095;
    bits += 5;
    if (bits >= 8) {
      bits -= 8;
      bytes2[at++] = window >> bits & 255;
    }
  }
  return at === length && (window & (1 << bits) - 1) === 0 ? bytes2 : void 0;
}
function placedText(id, what, classes) {
  const letter = CLASSES[id[CLASS_AT] ?? 0];
  if (id.length !== PLACED_LEN || letter === void 0 || !classes.includes(letter)) {
    throw new TypeError(`not a ${what}: ${id.length} bytes of class ${id[CLASS_AT]}`);
  }
  const rest = new Uint8Array(15);
  rest.set(id.subarray(0, CLASS_AT));
  rest.set(id.subarray(CLASS_AT + 1), CLASS_AT);
  return letter + base32Encode(rest);
}
function placedBytes(text, what, classes) {
  const letter = text.slice(0, 1);
  const rest = base32Decode(text.slice(1), 15);
  if (rest === void 0 || letter === "" || !classes.includes(letter)) {
    throw new TypeError(
      `not a ${what}: ${JSON.stringify(text)} (a letter of "${classes}" and 24 characters of 0-9 a-z without i l o u)`
    );
  }
  const id = new Uint8Array(PLACED_LEN);
  id.set(rest.subarray(0, CLASS_AT));
  id[CLASS_AT] = Number(Object.keys(CLASSES).find((k) => CLASSES[Number(k)] === letter));
  id.set(rest.subarray(CLASS_AT), CLASS_AT + 1);
  return id;
}
function isEncrypted(group) {
  const letter = typeof group === "string" ? group[0] : CLASSES[group[CLASS_AT] ?? 0];
  return letter === "e" || letter === "x";
}
function selfGroupBytes(user) {
  const group = user.slice();
  group[CLASS_AT] = 3;
  return group;
}
function messageIdText(id) {
  if (id.length !== MESSAGE_ID_LEN) throw new TypeError(`a message id is 12 bytes, got ${id.length}`);
  return `m${base32Encode(id)}`;
}
function messageIdBytes(text) {
  const id = text.startsWith("m") ? base32Decode(text.slice(1), MESSAGE_ID_LEN) : void 0;
  if (id === void 0) {
    throw new TypeError(`not a message id: ${JSON.stringify(text)} (m and 20 characters of 0-9 a-z without i l o u)`);
  }
  return id;
}
function objectIdText(id) {
  if (id.length !== OBJECT_ID_LEN) throw new TypeError(`an object id is ${OBJECT_ID_LEN} bytes, got ${id.length}`);
  return `f${base32Encode(id)}`;
}
function objectIdBytes(text) {
  const id = text.startsWith("f") ? base32Decode(text.slice(1), OBJECT_ID_LEN) : void 0;
  if (id === void 0) throw new TypeError(`not an object id: ${JSON.stringify(text)} (f and 32 characters of 0-9 a-z without i l o u)`);
  return id;
}
function newClientMsgId(stamp, random = randomBytes(8)) {
  const id = new Uint8Array(16);
  new DataView(id.buffer).setBigUint64(0, stamp);
  id.set(random.subarray(0, 8), 8);
  return id;
}
function setRandomSource(fill) {
  fillRandom = fill;
}
function randomBytes(length) {
  const bytes2 = new Uint8Array(length);
  if (fillRandom === void 0) crypto.getRandomValues(bytes2);
  else fillRandom(bytes2);
  return bytes2;
}
function newDevice() {
  const isSecure = fillRandom !== void 0 || globalThis.crypto?.getRandomValues !== void 0;
  const bytes2 = isSecure ? randomBytes(8) : new Uint8Array(8).map(() => Math.random() * 256);
  return new DataView(bytes2.buffer).getBigUint64(0);
}
function sameBytes(a, b) {
  return a.length === b.length && a.every((byte, i) => byte === b[i]);
}
var ALPHABET, PLACED_LEN, MESSAGE_ID_LEN, OBJECT_ID_LEN, CLASS_AT, CLASSES, userIdText, userIdBytes, groupIdText, groupIdBytes, isDirect, clientMsgIdText, fillRandom, hlcMillis, hlcText, hex;
var init_ids = __esm({
  "src/ids.ts"() {
    "use strict";
    ALPHABET = "0123456789abcdefghjkmnpqrstvwxyz";
    PLACED_LEN = 16;
    MESSAGE_ID_LEN = 12;
    OBJECT_ID_LEN = 20;
    CLASS_AT = 4;
    CLASSES = { 1: "g", 2: "d", 3: "s", 4: "u", 5: "e", 6: "x" };
    userIdText = (id) => placedText(id, "user id", "u");
    userIdBytes = (text) => placedBytes(text, "user id", "u");
    groupIdText = (id) => placedText(id, "group id", "gdesx");
    groupIdBytes = (text) => placedBytes(text, "group id", "gdesx");
    isDirect = (group) => group.startsWith("d") || group.startsWith("x");
    clientMsgIdText = (id) => `c${base32Encode(id)}`;
    hlcMillis = (hlc2) => Number(hlc2 >> 16n);
    hlcText = (hlc2) => hlc2.toString(16).padStart(16, "0");
    hex = (bytes2) => Array.from(bytes2, (b) => b.toString(16).padStart(2, "0")).join("");
  }
});

// src/limits.ts
var VERSION_MIN, VERSION_MAX, CONNECT_DEADLINE_MS, CARRIER_DEADLINE_MS, HTTP_STREAM_MS, TOKEN_DEADLINE_MS, REQUEST_DEADLINE_MS, DEFAULT_PORT, LOOK_SPREAD_MS, STAY_MS, HEARTBEAT_MS, PONG_DEADLINE_MS, CHECK_DEADLINE_MS, BACKGROUND_MS, AWAY_MS, AWAY_CHECK_MS, AWAY_RETRY_MS, CLOCK_ERROR_MS, FRAME_MAX, OPEN_REQUESTS, UNSENT_REQUESTS, BACKOFF_BASE_MS, BACKOFF_CAP_MS, OUTBOX_MAX, PAGE, FIRST_PAGE, PAGE_MESSAGES, LARGE_PAGE, SCANNED_ENTRIES, TIMELINE_ENTRIES, CATCH_UP_ENTRIES, PUSHES_AHEAD, FETCH_TRIES, CHAIN_TRIES, MEMBERS_MAX, SMALL_GROUP, DELIVERY_GROUP, LAST_LINE_BYTES, MENTIONS_MAX, HELLO_OPENINGS, OPENING_FRESH_MS, ADMINS_MAX, FACES_MAX, MARK_PAUSE_MAX_MS, ACCEPTED_ASK_MS, TENTATIVE_MAX, STORE_BYTES, STORE_AGE_MS, STORE_CHECK_EVERY, STORE_SHARES, STORE_FULL_PAUSE_MS, STORE_RETRY_MS, TAB_ANSWER_MS, TAB_SILENCE_MS, STORE_SCAN, SQLITE_ROWS, QUEUED_REQUEST_MS, KEEP_RESPONSES_MS, DEFERRED_MAX, HANDOVERS_MAX, CANCELLED_WATCH_MS, CANCELLED_LAST_LOOK_MS, REACTION_ECHO_MS, RESPONSES_MAX, MEETING_ASK_MS, MEETING_MS, ENTER_MS, NAMED_PEOPLE, UPLOAD_PIECE, UPLOAD_PIECE_MIN, TRANSFERS_AT_ONCE, UPLOAD_TRIES, UPLOAD_WAIT_MS, MEDIA_KEY_MS, CDN_PAUSE_MS, FORWARDS, FORWARDED_OFTEN, ATTACHMENTS_MAX, STICKER_KIND, POLL_OPTIONS_MIN, POLL_OPTIONS_MAX, HOLDS_POLL, HOLDS_PACKET, HOLDS_CALL, CALL_TEXT, DRAFT_MAX, DRAFT_PAUSE_MS, HIDE_AT_ONCE, OWN_WAIT_MS, NAMED_GROUPS, THREAD_MARKS_MAX, INBOX_GROUPS, INBOX_GROUPS_MAX, INBOX_READ_ITEMS, INBOX_REFRESH_MS, MESSAGES_AT_ONCE, REPLIERS, LIST_PAGES, LIST_PAUSE_MS, LIST_RETRY_MS, PUSH_TRIES, HELLO_GROUPS, ACTIVE_GROUPS_MAX, WATCHED_USERS, EXPIRED_UNREAD_MAX, INCOMING_PAGE, INCOMING_AHEAD, INCOMING_SLOW_MS, INCOMING_LIST_MS, INCOMING_GROUPS_MAX, REPORT_QUOTE_MAX;
var init_limits = __esm({
  "src/limits.ts"() {
    "use strict";
    VERSION_MIN = 1;
    VERSION_MAX = 1;
    CONNECT_DEADLINE_MS = 1e4;
    CARRIER_DEADLINE_MS = 4e3;
    HTTP_STREAM_MS = 3e3;
    TOKEN_DEADLINE_MS = 3e4;
    REQUEST_DEADLINE_MS = 15e3;
    DEFAULT_PORT = 7443;
    LOOK_SPREAD_MS = 5e3;
    STAY_MS = 6e5;
    HEARTBEAT_MS = 3e4;
    PONG_DEADLINE_MS = 1e4;
    CHECK_DEADLINE_MS = 5e3;
    BACKGROUND_MS = 1e4;
    AWAY_MS = 18e4;
    AWAY_CHECK_MS = 5e3;
    AWAY_RETRY_MS = 5e3;
    CLOCK_ERROR_MS = 12e4;
    FRAME_MAX = 256 * 1024;
    OPEN_REQUESTS = 256;
    UNSENT_REQUESTS = 1e4;
    BACKOFF_BASE_MS = 250;
    BACKOFF_CAP_MS = 1e4;
    OUTBOX_MAX = 1e4;
    PAGE = 200;
    FIRST_PAGE = 50;
    PAGE_MESSAGES = 50;
    LARGE_PAGE = 500;
    SCANNED_ENTRIES = 5e3;
    TIMELINE_ENTRIES = 5e3;
    CATCH_UP_ENTRIES = 1e3;
    PUSHES_AHEAD = 100;
    FETCH_TRIES = 6;
    CHAIN_TRIES = 3;
    MEMBERS_MAX = 2e3;
    SMALL_GROUP = 200;
    DELIVERY_GROUP = 20;
    LAST_LINE_BYTES = 200;
    MENTIONS_MAX = 100;
    HELLO_OPENINGS = 4;
    OPENING_FRESH_MS = 1e4;
    ADMINS_MAX = 50;
    FACES_MAX = 1e4;
    MARK_PAUSE_MAX_MS = 6e4;
    ACCEPTED_ASK_MS = 3e4;
    TENTATIVE_MAX = 1e3;
    STORE_BYTES = 5e8;
    STORE_AGE_MS = 365 * 24 * 36e5;
    STORE_CHECK_EVERY = 1e3;
    STORE_SHARES = [0.1, 0.2, 0.4, 0.7, 1];
    STORE_FULL_PAUSE_MS = 6e4;
    STORE_RETRY_MS = 5e3;
    TAB_ANSWER_MS = 3e3;
    TAB_SILENCE_MS = 75e3;
    STORE_SCAN = 500;
    SQLITE_ROWS = 150;
    QUEUED_REQUEST_MS = 3e4;
    KEEP_RESPONSES_MS = 500;
    DEFERRED_MAX = 1e3;
    HANDOVERS_MAX = 1e3;
    CANCELLED_WATCH_MS = 24 * 36e5;
    CANCELLED_LAST_LOOK_MS = 3e4;
    REACTION_ECHO_MS = 5e3;
    RESPONSES_MAX = 1e3;
    MEETING_ASK_MS = 2e3;
    MEETING_MS = 18e4;
    ENTER_MS = 3e4;
    NAMED_PEOPLE = 100;
    UPLOAD_PIECE = 8 * 1024 * 1024;
    UPLOAD_PIECE_MIN = 64 * 1024;
    TRANSFERS_AT_ONCE = 3;
    UPLOAD_TRIES = 10;
    UPLOAD_WAIT_MS = 6e4;
    MEDIA_KEY_MS = 18e5;
    CDN_PAUSE_MS = 3e5;
    FORWARDS = 5;
    FORWARDED_OFTEN = 5;
    ATTACHMENTS_MAX = 10;
    STICKER_KIND = "folkmoot.sticker";
    POLL_OPTIONS_MIN = 2;
    POLL_OPTIONS_MAX = 12;
    HOLDS_POLL = 8;
    HOLDS_PACKET = 16;
    HOLDS_CALL = 32;
    CALL_TEXT = "📞 Call";
    DRAFT_MAX = 4096;
    DRAFT_PAUSE_MS = 3e3;
    HIDE_AT_ONCE = 100;
    OWN_WAIT_MS = 1e3;
    NAMED_GROUPS = 50;
    THREAD_MARKS_MAX = 1e3;
    INBOX_GROUPS = 50;
    INBOX_GROUPS_MAX = 200;
    INBOX_READ_ITEMS = 10;
    INBOX_REFRESH_MS = 3e4;
    MESSAGES_AT_ONCE = 100;
    REPLIERS = 3;
    LIST_PAGES = 500;
    LIST_PAUSE_MS = 1e3;
    LIST_RETRY_MS = 5e3;
    PUSH_TRIES = 4;
    HELLO_GROUPS = 400;
    ACTIVE_GROUPS_MAX = 1e3;
    WATCHED_USERS = 500;
    EXPIRED_UNREAD_MAX = 1e4;
    INCOMING_PAGE = 50;
    INCOMING_AHEAD = 3;
    INCOMING_SLOW_MS = 1e3;
    INCOMING_LIST_MS = 6e4;
    INCOMING_GROUPS_MAX = 1e4;
    REPORT_QUOTE_MAX = 4e3;
  }
});

// src/backoff.ts
function fullJitter(attempt2, random = Math.random) {
  const ceiling = Math.min(BACKOFF_CAP_MS, BACKOFF_BASE_MS * 2 ** Math.min(attempt2, 16));
  return Math.floor(random() * ceiling);
}
var init_backoff = __esm({
  "src/backoff.ts"() {
    "use strict";
    init_limits();
  }
});

// src/calls/summary.ts
var ANSWERS, beginsCall, summaryOf, answerToWire;
var init_summary = __esm({
  "src/calls/summary.ts"() {
    "use strict";
    init_limits();
    ANSWERS = [void 0, "accepted", "declined"];
    beginsCall = ({ header, text }) => (header.holds & HOLDS_CALL) !== 0 && (!header.cipher || text === CALL_TEXT);
    summaryOf = (told, own = 0) => ({
      camera: told?.camera ?? false,
      answeredAt: Number(told?.answeredMs ?? 0),
      endedAt: Number(told?.endedMs ?? 0),
      people: told?.people ?? 0,
      declined: told?.declined ?? false,
      ...told?.busy && { busy: true },
      ...told?.failed && { failed: true },
      own: ANSWERS[own]
    });
    answerToWire = (call) => ANSWERS.indexOf(call?.own);
  }
});

// src/gen/codes.ts
var CODES, Code;
var init_codes = __esm({
  "src/gen/codes.ts"() {
    "use strict";
    CODES = {
      100: { name: "malformed_frame", temporary: false, message: "the received data is not a frame of this protocol" },
      101: { name: "frame_too_large", temporary: false, message: "the frame exceeds the limit in Welcome.max_frame" },
      102: { name: "unsupported_version", temporary: false, message: "client and node have no protocol version in common: update the older one" },
      103: { name: "unknown_request", temporary: false, message: "this node does not know the request: it may be older than the client" },
      104: { name: "hello_expected", temporary: false, message: "the first frame of a session must be Hello" },
      105: { name: "hello_timeout", temporary: true, message: "no Hello arrived in time: send it immediately after connecting" },
      106: { name: "draining", temporary: true, message: "this node is shutting down: connect to another node" },
      107: { name: "too_many_requests", temporary: true, message: "too many requests: wait for retry_after" },
      108: { name: "idle_timeout", temporary: true, message: "the client sent nothing for too long: connect again" },
      109: { name: "slow_consumer", temporary: true, message: "the client reads too slowly: connect again and fetch the missing entries" },
      110: { name: "duplicate_request", temporary: false, message: "another open request of this session has the same id" },
      200: { name: "token_missing", temporary: false, message: "the token is missing: get one from the server of your application" },
      201: { name: "token_malformed", temporary: false, message: "the token is not a valid JWT" },
      202: { name: "token_expired", temporary: false, message: "the token has expired: get a new one" },
      203: { name: "token_audience", temporary: false, message: "the token is for another audience" },
      204: { name: "token_issuer", temporary: false, message: "this cluster does not trust the issuer of the token" },
      205: { name: "token_signature", temporary: false, message: "the signature of the token is invalid, or its algorithm is not accepted" },
      206: { name: "token_not_yet_valid", temporary: true, message: "the token is not valid yet: check the clocks of the servers" },
      207: { name: "user_disabled", temporary: false, message: "the application has disabled this user" },
      300: { name: "not_found", temporary: false, message: "there is no such group, or you are not a member of it" },
      301: { name: "forbidden", temporary: false, message: "your role in the group does not allow this" },
      302: { name: "banned", temporary: false, message: "you are banned from this group" },
      303: { name: "muted", temporary: true, message: "you are muted in this group: after retry_after, send the message again with a new client_msg_id" },
      304: { name: "dissolved", temporary: false, message: "the group was dissolved" },
      305: { name: "group_full", temporary: false, message: "the group has reached its maximum number of members" },
      306: { name: "slow_mode", temporary: false, message: "the group is in slow mode: send the message again after retry_after" },
      400: { name: "invalid", temporary: false, message: "a field is missing or has an invalid value" },
      401: { name: "not_utf8", temporary: false, message: "text must be UTF-8" },
      402: { name: "too_large", temporary: false, message: "the content exceeds the size limit" },
      403: { name: "conflict", temporary: false, message: "this client_msg_id was already used for other content" },
      404: { name: "expired", temporary: false, message: "this client_msg_id is too old: send the message with a new id" },
      405: { name: "cursor_ahead", temporary: false, message: "a cursor cannot be beyond the last entry" },
      406: { name: "already_exists", temporary: false, message: "the object already exists" },
      407: { name: "gone", temporary: false, message: "this part of the log was deleted" },
      408: { name: "target_not_found", temporary: false, message: "the target entry does not exist, or its kind does not allow this" },
      500: { name: "busy", temporary: true, message: "the node is overloaded: retry after retry_after" },
      501: { name: "unavailable", temporary: true, message: "the home of the group is unreachable: retry with the same client_msg_id" },
      502: { name: "not_leader", temporary: true, message: "another node leads this shard" },
      503: { name: "internal", temporary: true, message: "the node had an internal error: see its log" },
      504: { name: "clock_drift", temporary: true, message: "a clock is wrong by more than the limit: check the time synchronisation" },
      505: { name: "deadline", temporary: true, message: "no answer arrived in time, and the request may have succeeded: retry with the same client_msg_id" },
      506: { name: "not_here", temporary: true, message: "this node does not have this part of the log" },
      507: { name: "storage_failed", temporary: false, message: "the disk of this node failed, and the node is stopping: retry at another node with the same client_msg_id" },
      508: { name: "moved", temporary: true, message: "the group has moved to another region: retry" },
      509: { name: "rekey_first", temporary: true, message: "the encrypted conversation needs a new key: rekey, then send the message again" },
      510: { name: "old_key", temporary: true, message: "the key of this message has ended: encrypt it again with the current key, and keep its client_msg_id" },
      600: { name: "join_refused", temporary: false, message: "`folkmoot start` created this cluster for development, and it accepts no other nodes: create one with `folkmoot init`" },
      601: { name: "join_token_unknown", temporary: false, message: "the join token is unknown: create one with `folkmoot token create`" },
      602: { name: "join_token_expired", temporary: false, message: "the join token has expired: create a new one" },
      603: { name: "join_token_used", temporary: false, message: "the join token was already used: create a new one" },
      604: { name: "wrong_cluster", temporary: false, message: "the peer belongs to another cluster" },
      605: { name: "unknown_region", temporary: false, message: "the region does not exist" }
    };
    Code = {
      MalformedFrame: 100,
      FrameTooLarge: 101,
      UnsupportedVersion: 102,
      UnknownRequest: 103,
      HelloExpected: 104,
      HelloTimeout: 105,
      Draining: 106,
      TooManyRequests: 107,
      IdleTimeout: 108,
      SlowConsumer: 109,
      DuplicateRequest: 110,
      TokenMissing: 200,
      TokenMalformed: 201,
      TokenExpired: 202,
      TokenAudience: 203,
      TokenIssuer: 204,
      TokenSignature: 205,
      TokenNotYetValid: 206,
      UserDisabled: 207,
      NotFound: 300,
      Forbidden: 301,
      Banned: 302,
      Muted: 303,
      Dissolved: 304,
      GroupFull: 305,
      SlowMode: 306,
      Invalid: 400,
      NotUtf8: 401,
      TooLarge: 402,
      Conflict: 403,
      Expired: 404,
      CursorAhead: 405,
      AlreadyExists: 406,
      Gone: 407,
      TargetNotFound: 408,
      Busy: 500,
      Unavailable: 501,
      NotLeader: 502,
      Internal: 503,
      ClockDrift: 504,
      Deadline: 505,
      NotHere: 506,
      StorageFailed: 507,
      Moved: 508,
      RekeyFirst: 509,
      OldKey: 510,
      JoinRefused: 600,
      JoinTokenUnknown: 601,
      JoinTokenExpired: 602,
      JoinTokenUsed: 603,
      WrongCluster: 604,
      UnknownRegion: 605
    };
  }
});

// src/errors.ts
function ignorable(result2) {
  result2.catch(() => {
  });
  return result2;
}
function asError(thrown) {
  if (thrown instanceof FolkmootError) return thrown;
  const text = thrown instanceof Error ? thrown.message : String(thrown);
  return new FolkmootError(Code.Internal, "internal", text, false);
}
var LocalCode, FolkmootError, disconnected, closedError, protocolError, encryptionError, noEncryption, deadlineError, canSucceedLater;
var init_errors = __esm({
  "src/errors.ts"() {
    "use strict";
    init_codes();
    init_codes();
    LocalCode = { Disconnected: 1, Closed: 2, QueueFull: 3, Protocol: 4, Chain: 5, Encryption: 6 };
    FolkmootError = class _FolkmootError extends Error {
      /** One of `Code` for an error from the server; one of `LocalCode`, below 100, for an error of this client. */
      code;
      /** Whether the same request can succeed later. */
      temporary;
      /** Milliseconds to wait before a retry; 0 if the server does not say. */
      retryAfterMs;
      constructor(code, name, message, temporary, retryAfterMs = 0) {
        super(message);
        this.code = code;
        this.name = name;
        this.temporary = temporary;
        this.retryAfterMs = retryAfterMs;
      }
      /** Makes the error that an error frame describes. */
      static fromWire(error) {
        return new _FolkmootError(error.code, error.name, error.message, error.temporary, Number(error.retryAfterMs));
      }
      /** Makes the error for one of the protocol's codes. */
      static of(code, retryAfterMs = 0) {
        const known = CODES[code] ?? {
          name: "unknown",
          temporary: false,
          message: `this client does not know the error code ${code}`
        };
        return new _FolkmootError(code, known.name, known.message, known.temporary, retryAfterMs);
      }
    };
    disconnected = (why) => new FolkmootError(LocalCode.Disconnected, "disconnected", `the connection ended: ${why}`, true);
    closedError = (what = "this client was closed") => new FolkmootError(LocalCode.Closed, "closed", what, false);
    protocolError = (what) => new FolkmootError(LocalCode.Protocol, "protocol", `the server violated the protocol: ${what}`, false);
    encryptionError = (name, message, temporary = false) => new FolkmootError(LocalCode.Encryption, name, message, temporary);
    noEncryption = () => encryptionError("no_encryption", "this client has no encrypted conversations: pass the option `encryption`");
    deadlineError = () => FolkmootError.of(Code.Deadline);
    canSucceedLater = (error) => error.temporary || error.code === Code.StorageFailed;
  }
});

// src/emitter.ts
var Emitter;
var init_emitter = __esm({
  "src/emitter.ts"() {
    "use strict";
    Emitter = class {
      #listeners = /* @__PURE__ */ new Map();
      /** Calls `listener` for each event. Returns a function that removes the listener. */
      on(name, listener) {
        let set2 = this.#listeners.get(name);
        if (set2 === void 0) this.#listeners.set(name, set2 = /* @__PURE__ */ new Set());
        set2.add(listener);
        return () => set2.delete(listener);
      }
      emit(name, event) {
        for (const listener of [...this.#listeners.get(name) ?? []]) {
          try {
            listener(event);
          } catch (error) {
            queueMicrotask(() => {
              throw error;
            });
          }
        }
      }
    };
  }
});

// src/app_data.ts
function dataFromWire(text) {
  try {
    return text.trimStart().startsWith("{") ? JSON.parse(text) : void 0;
  } catch {
    return void 0;
  }
}
var dataToWire;
var init_app_data = __esm({
  "src/app_data.ts"() {
    "use strict";
    dataToWire = (data) => data ? JSON.stringify(data) : "";
  }
});

// src/conversation_types.ts
var HIDDEN_CHANGED;
var init_conversation_types = __esm({
  "src/conversation_types.ts"() {
    "use strict";
    HIDDEN_CHANGED = -1;
  }
});

// node_modules/@noble/hashes/_u64.js
function setU64FromNum(view, byteOffset, n, isLE3) {
  const h = fromNumH(n);
  const l = fromNumL(n);
  view.setUint32(byteOffset, isLE3 ? l : h, isLE3);
  view.setUint32(byteOffset + 4, isLE3 ? h : l, isLE3);
}
var fromNumH, fromNumL;
var init_u64 = __esm({
  "node_modules/@noble/hashes/_u64.js"() {
    fromNumH = (n) => n / 2 ** 32 | 0;
    fromNumL = (n) => n >>> 0;
  }
});

// node_modules/@noble/hashes/utils.js
function isBytes(a) {
  return a instanceof Uint8Array || ArrayBuffer.isView(a) && a.constructor.name === "Uint8Array" && "BYTES_PER_ELEMENT" in a && a.BYTES_PER_ELEMENT === 1;
}
function anumber(n, title = "") {
  if (typeof n !== "number")
    throw new TypeError(atitle(title) + "expected number, got " + typeof n);
  if (!Number.isSafeInteger(n) || n < 0)
    throw new RangeError(atitle(title) + "expected integer >= 0, got " + n);
  return n;
}
function abytes(value, length, title = "") {
  if (isBytes(value) && (length === void 0 || value.length === length))
    return value;
  if (length !== void 0)
    anumber(length, "length");
  const bytes2 = isBytes(value);
  const ofLen = length !== void 0 ? ` of length ${length}` : "";
  const got = bytes2 ? `length=${value.length}` : `type=${typeof value}`;
  const message = atitle(title) + "expected Uint8Array" + ofLen + ", got " + got;
  if (!bytes2)
    throw new TypeError(message);
  throw new RangeError(message);
}
function copyBytes(bytes2) {
  return Uint8Array.from(abytes(bytes2));
}
function ahash(h) {
  if (typeof h !== "function" || typeof h.create !== "function")
    throw new TypeError("expected hash wrapped by utils.createHasher");
  anumber(h.outputLen);
  anumber(h.blockLen);
  if (h.outputLen < 1 || h.blockLen < 1)
    throw new Error("hash blockLen / outputLen must be >= 1");
}
function aexists(instance, checkFinished = true) {
  if (instance.destroyed)
    throw new Error("hash was destroyed");
  if (checkFinished && instance.finished)
    throw new Error("digest() was already called");
}
function aoutput(out, instance) {
  abytes(out, void 0, "output");
  const min = instance.outputLen;
  if (!(out.length >= min)) {
    throw new RangeError('"output" expected length >= ' + min);
  }
}
function u8(arr) {
  return new Uint8Array(arr.buffer, arr.byteOffset, arr.byteLength);
}
function u32(arr) {
  return new Uint32Array(arr.buffer, arr.byteOffset, Math.floor(arr.byteLength / 4));
}
function clean(...arrays) {
  for (let i = 0; i < arrays.length; i++) {
    arrays[i].fill(0);
  }
}
function createView(arr) {
  return new DataView(arr.buffer, arr.byteOffset, arr.byteLength);
}
function rotr(word, shift) {
  return word << 32 - shift | word >>> shift;
}
function byteSwap(word) {
  return word << 24 & 4278190080 | word << 8 & 16711680 | word >>> 8 & 65280 | word >>> 24 & 255;
}
function byteSwap32(arr) {
  for (let i = 0; i < arr.length; i++) {
    arr[i] = byteSwap(arr[i]);
  }
  return arr;
}
function asciiToBase16(ch) {
  return ch >= 48 && ch <= 57 ? ch - 48 : ch >= 65 && ch <= 70 ? ch - (65 - 10) : ch >= 97 && ch <= 102 ? ch - (97 - 10) : void 0;
}
function hexToBytes(hex2) {
  if (typeof hex2 !== "string")
    throw new TypeError("hex string expected, got " + typeof hex2);
  if (hasHexBuiltin) {
    try {
      return Uint8Array.fromHex(hex2);
    } catch (error) {
      if (error instanceof SyntaxError)
        throw new RangeError(error.message);
      throw error;
    }
  }
  const hl = hex2.length;
  const al = hl / 2;
  if (hl % 2)
    throw new RangeError("hex string expected, got unpadded hex of length " + hl);
  const array = new Uint8Array(al);
  for (let ai = 0, hi = 0; ai < al; ai++, hi += 2) {
    const n1 = asciiToBase16(hex2.charCodeAt(hi));
    const n2 = asciiToBase16(hex2.charCodeAt(hi + 1));
    if (n1 === void 0 || n2 === void 0) {
      const char = hex2[hi] + hex2[hi + 1];
      throw new RangeError('hex string expected, got non-hex character "' + char + '" at index ' + hi);
    }
    array[ai] = n1 * 16 + n2;
  }
  return array;
}
function utf8ToBytes(str) {
  if (typeof str !== "string")
    throw new TypeError("string expected");
  const encoded = new TextEncoder().encode(str);
  try {
    return new Uint8Array(encoded);
  } finally {
    clean(encoded);
  }
}
function concatBytes(...arrays) {
  let sum = 0;
  for (let i = 0; i < arrays.length; i++) {
    const a = arrays[i];
    abytes(a);
    sum += a.length;
  }
  const res = new Uint8Array(sum);
  for (let i = 0, pad = 0; i < arrays.length; i++) {
    const a = arrays[i];
    res.set(a, pad);
    pad += a.length;
  }
  return res;
}
function checkOpts(defaults, opts, title = "opts") {
  aopts(defaults, "defaults");
  if (opts !== void 0)
    aopts(opts, title);
  const merged = Object.assign(/* @__PURE__ */ Object.create(null), defaults, opts);
  return merged;
}
function createHasher(hashCons, info = {}) {
  if (typeof hashCons !== "function")
    throw new TypeError('"hashCons" expected function, got type=' + typeof hashCons);
  info = checkOpts({}, info, "info");
  const hashC = (msg, opts) => hashCons(opts).update(msg).digest();
  const tmp = hashCons(void 0);
  hashC.outputLen = tmp.outputLen;
  hashC.blockLen = tmp.blockLen;
  hashC.canXOF = tmp.canXOF;
  hashC.create = (opts) => hashCons(opts);
  Object.assign(hashC, info);
  return Object.freeze(hashC);
}
var atitle, aobject, aopts, isLE, swap8IfBE, swap32IfBE, hasHexBuiltin, oidNist;
var init_utils = __esm({
  "node_modules/@noble/hashes/utils.js"() {
    atitle = (title) => title ? `"${title}" ` : "";
    aobject = (value, label) => {
      if (value === null || typeof value !== "object" || Array.isArray(value))
        throw new TypeError((label === "object" ? "" : `"${label}" `) + "expected object, got type=" + typeof value);
    };
    aopts = (value, label) => {
      aobject(value, label);
      const proto = Object.getPrototypeOf(value);
      if (proto !== Object.prototype && proto !== null)
        throw new TypeError(`"${label}" expected plain object`);
      if (Object.hasOwn(value, "__proto__"))
        throw new TypeError(`"${label}.__proto__" is not allowed`);
    };
    isLE = /* @__PURE__ */ (() => new Uint8Array(new Uint32Array([287454020]).buffer)[0] === 68)();
    swap8IfBE = isLE ? (n) => n : (n) => byteSwap(n) >>> 0;
    swap32IfBE = isLE ? (u) => u : byteSwap32;
    hasHexBuiltin = /* @__PURE__ */ (() => (
      // @ts-ignore
      typeof Uint8Array.from([]).toHex === "function" && typeof Uint8Array.fromHex === "function"
    ))();
    oidNist = (suffix) => ({
      // Current NIST hashAlgs suffixes used here fit in one DER subidentifier octet.
      // Larger suffix values would need base-128 OID encoding and a different length byte.
      oid: Uint8Array.from([6, 9, 96, 134, 72, 1, 101, 3, 4, 2, suffix])
    });
  }
});

// node_modules/@noble/hashes/_md.js
function Chi(a, b, c) {
  return a & b ^ ~a & c;
}
function Maj(a, b, c) {
  return a & b ^ a & c ^ b & c;
}
var HashMD, SHA256_IV;
var init_md = __esm({
  "node_modules/@noble/hashes/_md.js"() {
    init_u64();
    init_utils();
    HashMD = class {
      blockLen;
      outputLen;
      canXOF = false;
      padOffset;
      isLE;
      // For partial updates less than block size
      buffer;
      view;
      finished = false;
      length = 0;
      pos = 0;
      destroyed = false;
      constructor(blockLen, outputLen, padOffset, isLE3) {
        this.blockLen = blockLen;
        this.outputLen = outputLen;
        this.padOffset = padOffset;
        this.isLE = isLE3;
        this.buffer = new Uint8Array(blockLen);
        this.view = createView(this.buffer);
      }
      update(data) {
        aexists(this);
        abytes(data);
        const { view, buffer, blockLen } = this;
        const len = data.length;
        let processed = false;
        for (let pos = 0; pos < len; ) {
          const take = Math.min(blockLen - this.pos, len - pos);
          if (take === blockLen) {
            const dataView = createView(data);
            for (; blockLen <= len - pos; pos += blockLen)
              this.process(dataView, pos);
            processed = true;
            continue;
          }
          buffer.set(pos === 0 && take === len ? data : data.subarray(pos, pos + take), this.pos);
          this.pos += take;
          pos += take;
          if (this.pos === blockLen) {
            this.process(view, 0);
            this.pos = 0;
            processed = true;
          }
        }
        this.length += data.length;
        if (processed)
          this.roundClean();
        return this;
      }
      digestInto(out) {
        aexists(this);
        aoutput(out, this);
        this.finished = true;
        const { buffer, view, blockLen, isLE: isLE3 } = this;
        let { pos } = this;
        buffer[pos++] = 128;
        buffer.fill(0, pos);
        if (this.padOffset > blockLen - pos) {
          this.process(view, 0);
          buffer.fill(0);
        }
        setU64FromNum(view, blockLen - 8, this.length * 8, isLE3);
        this.process(view, 0);
        this.roundClean();
        const oview = out === buffer ? view : createView(out);
        const len = this.outputLen;
        const outLen = len / 4;
        const state = this.get();
        if (len % 4 || outLen > state.length)
          throw new Error("invalid outputLen");
        for (let i = 0; i < outLen; i++)
          oview.setUint32(4 * i, state[i], isLE3);
      }
      digest() {
        const { buffer, outputLen } = this;
        this.digestInto(buffer);
        const res = buffer.slice(0, outputLen);
        this.destroy();
        return res;
      }
      _cloneIntoMeta(to) {
        const { buffer, length, finished, destroyed, pos } = this;
        to.destroyed = destroyed;
        to.finished = finished;
        to.length = length;
        to.pos = pos;
        if (pos)
          to.buffer.set(buffer);
        return to;
      }
      clone() {
        return this._cloneInto();
      }
    };
    SHA256_IV = /* @__PURE__ */ Uint32Array.from([
      1779033703,
      3144134277,
      1013904242,
      2773480762,
      1359893119,
      2600822924,
      528734635,
      1541459225
    ]);
  }
});

// node_modules/@noble/hashes/_blake.js
function G1s(a, b, c, d, x) {
  a = a + b + x | 0;
  d = rotr(d ^ a, 16);
  c = c + d | 0;
  b = rotr(b ^ c, 12);
  return { a, b, c, d };
}
function G2s(a, b, c, d, x) {
  a = a + b + x | 0;
  d = rotr(d ^ a, 8);
  c = c + d | 0;
  b = rotr(b ^ c, 7);
  return { a, b, c, d };
}
var init_blake = __esm({
  "node_modules/@noble/hashes/_blake.js"() {
    init_utils();
  }
});

// node_modules/@noble/hashes/blake2.js
function _compress(s, offset, msg, rounds, v0, v1, v2, v3, v4, v5, v6, v7, v8, v9, v10, v11, v12, v13, v14, v15) {
  let j = 0;
  for (let i = 0; i < rounds; i++) {
    ({ a: v0, b: v4, c: v8, d: v12 } = G1s(v0, v4, v8, v12, msg[offset + s[j++]]));
    ({ a: v0, b: v4, c: v8, d: v12 } = G2s(v0, v4, v8, v12, msg[offset + s[j++]]));
    ({ a: v1, b: v5, c: v9, d: v13 } = G1s(v1, v5, v9, v13, msg[offset + s[j++]]));
    ({ a: v1, b: v5, c: v9, d: v13 } = G2s(v1, v5, v9, v13, msg[offset + s[j++]]));
    ({ a: v2, b: v6, c: v10, d: v14 } = G1s(v2, v6, v10, v14, msg[offset + s[j++]]));
    ({ a: v2, b: v6, c: v10, d: v14 } = G2s(v2, v6, v10, v14, msg[offset + s[j++]]));
    ({ a: v3, b: v7, c: v11, d: v15 } = G1s(v3, v7, v11, v15, msg[offset + s[j++]]));
    ({ a: v3, b: v7, c: v11, d: v15 } = G2s(v3, v7, v11, v15, msg[offset + s[j++]]));
    ({ a: v0, b: v5, c: v10, d: v15 } = G1s(v0, v5, v10, v15, msg[offset + s[j++]]));
    ({ a: v0, b: v5, c: v10, d: v15 } = G2s(v0, v5, v10, v15, msg[offset + s[j++]]));
    ({ a: v1, b: v6, c: v11, d: v12 } = G1s(v1, v6, v11, v12, msg[offset + s[j++]]));
    ({ a: v1, b: v6, c: v11, d: v12 } = G2s(v1, v6, v11, v12, msg[offset + s[j++]]));
    ({ a: v2, b: v7, c: v8, d: v13 } = G1s(v2, v7, v8, v13, msg[offset + s[j++]]));
    ({ a: v2, b: v7, c: v8, d: v13 } = G2s(v2, v7, v8, v13, msg[offset + s[j++]]));
    ({ a: v3, b: v4, c: v9, d: v14 } = G1s(v3, v4, v9, v14, msg[offset + s[j++]]));
    ({ a: v3, b: v4, c: v9, d: v14 } = G2s(v3, v4, v9, v14, msg[offset + s[j++]]));
  }
  return { v0, v1, v2, v3, v4, v5, v6, v7, v8, v9, v10, v11, v12, v13, v14, v15 };
}
var _BLAKE2;
var init_blake2 = __esm({
  "node_modules/@noble/hashes/blake2.js"() {
    init_blake();
    init_utils();
    _BLAKE2 = class {
      buffer;
      buffer32;
      finished = false;
      destroyed = false;
      length = 0;
      pos = 0;
      blockLen;
      outputLen;
      canXOF = false;
      constructor(blockLen, outputLen) {
        anumber(blockLen);
        anumber(outputLen);
        this.blockLen = blockLen;
        this.outputLen = outputLen;
        this.buffer = new Uint8Array(blockLen);
        this.buffer32 = u32(this.buffer);
      }
      update(data) {
        aexists(this);
        abytes(data);
        const { blockLen, buffer, buffer32 } = this;
        const len = data.length;
        const offset = data.byteOffset;
        const buf = data.buffer;
        for (let pos = 0; pos < len; ) {
          if (this.pos === blockLen) {
            swap32IfBE(buffer32);
            this.compress(buffer32, 0, false);
            swap32IfBE(buffer32);
            this.pos = 0;
          }
          const take = Math.min(blockLen - this.pos, len - pos);
          const dataOffset = offset + pos;
          if (take === blockLen && !(dataOffset % 4) && pos + take < len) {
            const data32 = new Uint32Array(buf, dataOffset, Math.floor((len - pos) / 4));
            swap32IfBE(data32);
            for (let pos32 = 0; pos + blockLen < len; pos32 += buffer32.length, pos += blockLen) {
              this.length += blockLen;
              this.compress(data32, pos32, false);
            }
            swap32IfBE(data32);
            continue;
          }
          buffer.set(pos === 0 && take === len ? data : data.subarray(pos, pos + take), this.pos);
          this.pos += take;
          this.length += take;
          pos += take;
        }
        return this;
      }
      digestInto(out) {
        aexists(this);
        aoutput(out, this);
        if (out.byteOffset & 3)
          throw new RangeError('"output" expected 4-byte aligned byteOffset, got ' + out.byteOffset);
        const { pos, buffer32 } = this;
        this.finished = true;
        this.buffer.fill(0, pos);
        swap32IfBE(buffer32);
        this.compress(buffer32, 0, true);
        swap32IfBE(buffer32);
        const state = this.get();
        const out32 = out === this.buffer ? buffer32 : u32(out);
        const full = Math.floor(this.outputLen / 4);
        for (let i = 0; i < full; i++)
          out32[i] = swap8IfBE(state[i]);
        const tail = this.outputLen % 4;
        if (!tail)
          return;
        const off = full * 4;
        const word = state[full];
        for (let i = 0; i < tail; i++)
          out[off + i] = word >>> 8 * i;
      }
      digest() {
        const { buffer, outputLen } = this;
        this.digestInto(buffer);
        const res = buffer.slice(0, outputLen);
        this.destroy();
        return res;
      }
      _cloneInto(to) {
        const { buffer, length, finished, destroyed, outputLen, pos } = this;
        to ||= new this.constructor({ dkLen: outputLen });
        to.set(...this.get());
        to.buffer.set(buffer);
        to.destroyed = destroyed;
        to.finished = finished;
        to.length = length;
        to.pos = pos;
        to.outputLen = outputLen;
        return to;
      }
      clone() {
        return this._cloneInto();
      }
    };
  }
});

// node_modules/@noble/hashes/blake3.js
var B3_Flags, B3_IV, B3_SIGMA, _BLAKE3, blake3;
var init_blake3 = __esm({
  "node_modules/@noble/hashes/blake3.js"() {
    init_md();
    init_u64();
    init_blake2();
    init_utils();
    B3_Flags = {
      CHUNK_START: 1,
      CHUNK_END: 2,
      PARENT: 4,
      ROOT: 8,
      KEYED_HASH: 16,
      DERIVE_KEY_CONTEXT: 32,
      DERIVE_KEY_MATERIAL: 64
    };
    B3_IV = /* @__PURE__ */ SHA256_IV.slice();
    B3_SIGMA = /* @__PURE__ */ (() => {
      const Id = Array.from({ length: 16 }, (_, i) => i);
      const permute = (arr) => [2, 6, 3, 10, 7, 0, 4, 13, 1, 11, 12, 5, 9, 14, 15, 8].map((i) => arr[i]);
      const res = [];
      for (let i = 0, v = Id; i < 7; i++, v = permute(v))
        res.push(...v);
      return Uint8Array.from(res);
    })();
    _BLAKE3 = class __BLAKE3 extends _BLAKE2 {
      canXOF = true;
      chunkPos = 0;
      // Position of current block in chunk
      // How many chunks we already have; exact while this stays within
      // JS's safe-integer range.
      chunksDone = 0;
      flags = 0 | 0;
      IV;
      state;
      stack = [];
      // Output
      posOut = 0;
      bufferOut32 = new Uint32Array(16);
      bufferOut;
      // Index of output chunk; exact while this stays within JS's
      // safe-integer range.
      chunkOut = 0;
      enableXOF = true;
      constructor(opts = {}, flags = 0) {
        opts = checkOpts({}, opts);
        super(64, opts.dkLen === void 0 ? 32 : opts.dkLen);
        const { key, context } = opts;
        const hasContext = context !== void 0;
        if (key !== void 0) {
          if (hasContext)
            throw new Error('cannot use both "key" and "context"');
          abytes(key, 32, "key");
          const k = copyBytes(key);
          this.IV = u32(k);
          swap32IfBE(this.IV);
          this.flags = flags | B3_Flags.KEYED_HASH;
        } else if (hasContext) {
          abytes(context, void 0, "context");
          const ctx = context;
          const contextKey = new __BLAKE3({ dkLen: 32 }, B3_Flags.DERIVE_KEY_CONTEXT).update(ctx).digest();
          this.IV = u32(contextKey);
          swap32IfBE(this.IV);
          this.flags = flags | B3_Flags.DERIVE_KEY_MATERIAL;
        } else {
          this.IV = B3_IV;
          this.flags = flags;
        }
        this.state = this.IV.slice();
        this.bufferOut = u8(this.bufferOut32);
      }
      // _BLAKE2's scalar-state hooks are unused here: BLAKE3 keeps its tree/XOF state in arrays and
      // copies it directly in _cloneInto().
      get() {
        return [];
      }
      set() {
      }
      // Truncated chunk/parent compression: seed v8..v15 as IV[0..3], t0, t1,
      // block length, and flags, then keep only the first 8 output words.
      b2Compress(counter, flags, buf, bufPos = 0) {
        const { state: s, pos } = this;
        const t0 = fromNumL(counter);
        const t1 = fromNumH(counter);
        const { v0, v1, v2, v3, v4, v5, v6, v7, v8, v9, v10, v11, v12, v13, v14, v15 } = _compress(B3_SIGMA, bufPos, buf, 7, s[0], s[1], s[2], s[3], s[4], s[5], s[6], s[7], B3_IV[0], B3_IV[1], B3_IV[2], B3_IV[3], t0, t1, pos, flags);
        s[0] = v0 ^ v8;
        s[1] = v1 ^ v9;
        s[2] = v2 ^ v10;
        s[3] = v3 ^ v11;
        s[4] = v4 ^ v12;
        s[5] = v5 ^ v13;
        s[6] = v6 ^ v14;
        s[7] = v7 ^ v15;
      }
      compress(buf, bufPos = 0, isLast = false) {
        let flags = this.flags;
        if (!this.chunkPos)
          flags |= B3_Flags.CHUNK_START;
        if (this.chunkPos === 15 || isLast)
          flags |= B3_Flags.CHUNK_END;
        if (!isLast)
          this.pos = this.blockLen;
        this.b2Compress(this.chunksDone, flags, buf, bufPos);
        this.chunkPos += 1;
        if (this.chunkPos === 16 || isLast) {
          let chunk = this.state;
          this.state = this.IV.slice();
          for (let last, chunks = this.chunksDone + 1; isLast || !(chunks & 1); chunks = Math.floor(chunks / 2)) {
            if (!(last = this.stack.pop()))
              break;
            this.buffer32.set(last, 0);
            this.buffer32.set(chunk, 8);
            this.pos = this.blockLen;
            this.b2Compress(0, this.flags | B3_Flags.PARENT, this.buffer32, 0);
            chunk = this.state;
            this.state = this.IV.slice();
          }
          this.chunksDone++;
          this.chunkPos = 0;
          this.stack.push(chunk);
        }
        this.pos = 0;
      }
      // Overriding hides _BLAKE2's flat implementation, which would otherwise be inherited
      // and silently miss the tree state (CV stack, chunk counters; get()/set() are stubs here).
      _cloneInto(to) {
        const staleOutput = !!to && to.finished && !to.destroyed;
        to = super._cloneInto(to);
        const { IV: IV3, flags, state, chunkPos, posOut, chunkOut, stack, chunksDone } = this;
        to.state.set(state);
        to.stack = stack.map((i) => Uint32Array.from(i));
        if (IV3 === B3_IV) {
          if (to.IV !== B3_IV)
            clean(to.IV);
          to.IV = B3_IV;
        } else if (to.IV === B3_IV) {
          to.IV = IV3.slice();
        } else {
          to.IV.set(IV3);
        }
        to.flags = flags;
        to.chunkPos = chunkPos;
        to.chunksDone = chunksDone;
        to.posOut = posOut;
        to.chunkOut = chunkOut;
        to.enableXOF = this.enableXOF;
        if (this.finished) {
          to.bufferOut32.set(this.bufferOut32);
        } else if (staleOutput) {
          clean(to.bufferOut32);
        }
        return to;
      }
      destroy() {
        this.destroyed = true;
        clean(this.state, this.buffer32, this.bufferOut32);
        if (this.IV !== B3_IV)
          clean(this.IV);
        clean(...this.stack);
      }
      // Root/XOF compression: rerun the same ROOT inputs with incrementing output
      // counter `t` and materialize all 16 output words.
      // Same as b2Compress, but doesn't modify state and returns 16 u32 array (instead of 8)
      b2CompressOut() {
        const { state: s, pos, flags, buffer32, bufferOut32: out32 } = this;
        const outCounter = this.chunkOut++;
        const t0 = fromNumL(outCounter);
        const t1 = fromNumH(outCounter);
        swap32IfBE(buffer32);
        const { v0, v1, v2, v3, v4, v5, v6, v7, v8, v9, v10, v11, v12, v13, v14, v15 } = _compress(B3_SIGMA, 0, buffer32, 7, s[0], s[1], s[2], s[3], s[4], s[5], s[6], s[7], B3_IV[0], B3_IV[1], B3_IV[2], B3_IV[3], t0, t1, pos, flags);
        out32[0] = v0 ^ v8;
        out32[1] = v1 ^ v9;
        out32[2] = v2 ^ v10;
        out32[3] = v3 ^ v11;
        out32[4] = v4 ^ v12;
        out32[5] = v5 ^ v13;
        out32[6] = v6 ^ v14;
        out32[7] = v7 ^ v15;
        out32[8] = s[0] ^ v8;
        out32[9] = s[1] ^ v9;
        out32[10] = s[2] ^ v10;
        out32[11] = s[3] ^ v11;
        out32[12] = s[4] ^ v12;
        out32[13] = s[5] ^ v13;
        out32[14] = s[6] ^ v14;
        out32[15] = s[7] ^ v15;
        swap32IfBE(buffer32);
        swap32IfBE(out32);
        this.posOut = 0;
      }
      finish() {
        if (this.finished)
          return;
        this.finished = true;
        this.buffer.fill(0, this.pos);
        let flags = this.flags | B3_Flags.ROOT;
        if (this.stack.length) {
          flags |= B3_Flags.PARENT;
          swap32IfBE(this.buffer32);
          this.compress(this.buffer32, 0, true);
          swap32IfBE(this.buffer32);
          this.chunksDone = 0;
          this.pos = this.blockLen;
        } else {
          flags |= (!this.chunkPos ? B3_Flags.CHUNK_START : 0) | B3_Flags.CHUNK_END;
        }
        this.flags = flags;
        this.b2CompressOut();
      }
      writeInto(out) {
        aexists(this, false);
        abytes(out);
        this.finish();
        const { blockLen, bufferOut } = this;
        for (let pos = 0, len = out.length; pos < len; ) {
          if (this.posOut >= blockLen)
            this.b2CompressOut();
          const take = Math.min(blockLen - this.posOut, len - pos);
          out.set(bufferOut.subarray(this.posOut, this.posOut + take), pos);
          this.posOut += take;
          pos += take;
        }
        return out;
      }
      xofInto(out) {
        if (!this.enableXOF)
          throw new Error("no XOF after digest()");
        return this.writeInto(out);
      }
      xof(bytes2) {
        anumber(bytes2);
        return this.xofInto(new Uint8Array(bytes2));
      }
      digestInto(out) {
        aoutput(out, this);
        if (this.finished)
          throw new Error("digest() was already called");
        this.enableXOF = false;
        this.writeInto(out.length === this.outputLen ? out : out.subarray(0, this.outputLen));
        this.destroy();
      }
      digest() {
        const out = new Uint8Array(this.outputLen);
        this.digestInto(out);
        return out;
      }
    };
    blake3 = /* @__PURE__ */ createHasher((opts = {}) => new _BLAKE3(opts));
  }
});

// src/file_secret.ts
function splitSecret(object) {
  const [id = "", key = "", hash = "", type = ""] = object.split("#");
  return { id, key: hexToBytes(key), hash: hexToBytes(hash), type };
}
var withSecret;
var init_file_secret = __esm({
  "src/file_secret.ts"() {
    "use strict";
    init_utils();
    init_ids();
    withSecret = (id, { key, hash, type }) => `${id}#${hex(key)}#${hex(hash)}#${type}`;
  }
});

// src/polls.ts
function pollOf({ question, options, several = false, anonymous = false, closesAt }) {
  const texts = options.map((text) => ({ text, votes: 0, own: false }));
  return { question, options: texts, several, anonymous, closesAt, voters: 0, closed: false };
}
function pollAgain({ question, options, several, anonymous }) {
  return { question, options: options.map(({ text }) => text), several, anonymous };
}
function counted(poll, told, own) {
  const options = poll.options.map(({ text }, at) => ({ text, votes: Number(told.votes[at] ?? 0n), own: own.includes(at) }));
  return { ...poll, options, voters: Number(told.voters), closed: told.closed };
}
function samePoll(one, other) {
  if (one === void 0 || other === void 0) return one === other;
  const isSame = ({ votes, own }, at) => votes === other.options[at]?.votes && own === other.options[at].own;
  return one.closed === other.closed && one.voters === other.voters && one.options.every(isSame);
}
function pollFromWire({ question, options, several, anonymous, closesAtMs }) {
  return { question, options, several, anonymous, closesAt: closesAtMs === 0n ? void 0 : Number(closesAtMs) };
}
function pollToWire({ question, options, several = false, anonymous = false, closesAt = 0 }) {
  return create(PollSchema, { question, options: [...options], several, anonymous, closesAtMs: BigInt(Math.round(closesAt)) });
}
function pollInWords({ question, options }) {
  return [`📊 ${question}`, ...options.map((option) => `• ${option}`)].join("\n");
}
var init_polls = __esm({
  "src/polls.ts"() {
    "use strict";
    init_esm();
    init_entry_pb();
  }
});

// src/attachments.ts
function attachmentOf(wire) {
  return {
    object: objectIdText(wire.object),
    type: wire.type,
    name: wire.name,
    size: Number(wire.size),
    width: wire.width || void 0,
    height: wire.height || void 0,
    thumbhash: some(wire.thumbhash),
    duration: wire.durationMs || void 0,
    waveform: some(wire.waveform),
    thumbnail: wire.thumbnail.length === 0 ? void 0 : objectIdText(wire.thumbnail)
  };
}
function encryptedAttachmentOf(wire) {
  const plain = attachmentOf(wire);
  const thumbnail = plain.thumbnail && withSecret(plain.thumbnail, { key: wire.thumbnailKey, hash: wire.thumbnailHash, type: "image/jpeg" });
  return { ...plain, object: withSecret(plain.object, wire), thumbnail };
}
function encryptedToWire(attachment) {
  const [{ id, key, hash }, small] = [splitSecret(attachment.object), splitSecret(attachment.thumbnail ?? "")];
  return { ...toWire({ ...attachment, object: id, thumbnail: small.id || void 0 }), key, hash, thumbnailKey: small.key, thumbnailHash: small.hash };
}
function toWire(attachment) {
  if (attachment.object.includes("#")) throw new TypeError("an encrypted file can only be sent in a message of its own conversation");
  const { object, type, name, size, width, height, thumbhash, duration, waveform, thumbnail } = attachment;
  return create(AttachmentSchema, {
    object: objectIdBytes(object),
    type,
    name,
    size: BigInt(size),
    width: width ?? 0,
    height: height ?? 0,
    thumbhash: thumbhash ?? new Uint8Array(),
    durationMs: Math.round(duration ?? 0),
    waveform: waveform ?? new Uint8Array(),
    thumbnail: thumbnail === void 0 ? new Uint8Array() : objectIdBytes(thumbnail)
  });
}
function inWords(attachments) {
  const words = attachments.map(({ type, name, waveform }) => {
    if (waveform !== void 0) return "[voice message]";
    const [kind] = type.split("/");
    if (kind === "image") return "[photo]";
    return kind === "video" ? "[video]" : `[file: ${name}]`;
  });
  const [first] = words;
  return words.length > 1 && words.every((word) => word === "[photo]") ? `[${words.length} photos]` : first ?? "";
}
function contentOf(text, { attachments, forwarded, forwardedFrom = "", poll, preview, contentKind = "", data }, isEncrypted2 = false) {
  const fallback = text === "" && (attachments.length > 0 || poll !== void 0);
  const words = poll === void 0 ? inWords(attachments) : pollInWords(poll);
  return create(ContentSchema, {
    text: fallback ? words : text,
    fallback,
    attachments: attachments.map(isEncrypted2 ? encryptedToWire : toWire),
    forwarded,
    forwardedFrom,
    kind: contentKind,
    data: dataToWire(data),
    ...poll && { poll: pollToWire(poll) },
    ...preview && { preview }
  });
}
var NO_EXTRAS, some;
var init_attachments = __esm({
  "src/attachments.ts"() {
    "use strict";
    init_esm();
    init_app_data();
    init_file_secret();
    init_entry_pb();
    init_ids();
    init_polls();
    NO_EXTRAS = { attachments: [], forwarded: 0, forwardedFrom: void 0, poll: void 0, preview: void 0, contentKind: void 0, data: void 0 };
    some = (bytes2) => bytes2.length === 0 ? void 0 : bytes2;
  }
});

// src/group_settings.ts
function changeToWire({ since, pin, unpin, rules, picture, keepFor, keepMessages, callers, ...texts }) {
  const given = Object.fromEntries(Object.entries(texts).filter(([, value]) => value !== void 0));
  return create(SettingsChangeSchema, {
    ...given,
    announcementVersion: since?.version ?? new Uint8Array(),
    pin: BigInt(pin ?? 0),
    unpin: BigInt(unpin ?? 0),
    ...callers && { callers: CALLERS.indexOf(callers) },
    ...keepFor !== void 0 && { keepMs: BigInt(keepFor) },
    ...keepMessages !== void 0 && { keepMessages: BigInt(keepMessages) },
    ...picture !== void 0 && { picture: picture === null ? create(AttachmentSchema) : toWire(picture) },
    ...rules && {
      rules: create(GroupRulesSchema, {
        adminsPost: rules.adminsPost,
        membersAdd: rules.membersAdd,
        editWithinMs: BigInt(rules.editWithin),
        recallWithinMs: BigInt(rules.recallWithin)
      })
    }
  });
}
function changeFromWire({ name, topic, announcement, pin, unpin, open, memberCap, rules, picture, keepMs, keepMessages, threadsApart, membersPin, callers }) {
  return {
    name,
    topic,
    announcement,
    open,
    memberCap,
    pin: Number(pin) || void 0,
    unpin: Number(unpin) || void 0,
    rules: rules && rulesOf(rules),
    ...threadsApart && { threadsApart },
    ...membersPin !== void 0 && { membersPin },
    ...callers !== void 0 && { callers: CALLERS[callers] },
    ...keepMs !== void 0 && { keepFor: Number(keepMs) },
    ...keepMessages !== void 0 && { keepMessages: Number(keepMessages) },
    picture: picture && (picture.object.length === 0 ? null : attachmentOf(picture))
  };
}
var MINUTE, DAY, Rules, FEATURES, CALLERS, rulesOf, isOlder, LiveSettings;
var init_group_settings = __esm({
  "src/group_settings.ts"() {
    "use strict";
    init_esm();
    init_client_pb();
    init_entry_pb();
    init_app_data();
    init_attachments();
    init_errors();
    init_ids();
    MINUTE = 6e4;
    DAY = 24 * 60 * MINUTE;
    Rules = {
      /** The rules of a new group. */
      none: { adminsPost: false, membersAdd: false, editWithin: 0, recallWithin: 0 },
      chat: { adminsPost: false, membersAdd: true, editWithin: 15 * MINUTE, recallWithin: 2 * DAY },
      channel: { adminsPost: true, membersAdd: false, editWithin: 2 * DAY, recallWithin: 0 }
    };
    FEATURES = ["polls", "packets", "notes", "stickers", "timers", "threads", "scheduling", "files"];
    CALLERS = ["everybody", "admins", "nobody"];
    rulesOf = (rules) => ({
      adminsPost: rules?.adminsPost ?? false,
      membersAdd: rules?.membersAdd ?? false,
      editWithin: Number(rules?.editWithinMs ?? 0n),
      recallWithin: Number(rules?.recallWithinMs ?? 0n)
    });
    isOlder = (one, other) => one.seq < other.seq || one.seq === other.seq && one.quiet < other.quiet;
    LiveSettings = class {
      #group;
      #changed;
      #value;
      #profile;
      /** The latest profile that arrived during a request, whose answer can be older. */
      #pushed;
      #isUsed = false;
      /** Those of the two that have arrived since the client can have missed a push. */
      current = {};
      /** `Group` makes it. */
      constructor(group, changed3) {
        this.#group = group;
        this.#changed = changed3;
      }
      /** The settings, as far as this client has read them. */
      get known() {
        const [value, profile] = [this.#value, this.#profile];
        if (!this.#isUsed || value === void 0 || profile === void 0) return void 0;
        return {
          name: profile.name || value.name,
          topic: profile.topic,
          announcement: profile.announcement,
          pins: profile.pins.map(Number),
          slowMode: Number(value.slowMs),
          open: value.open,
          memberCap: value.memberCap,
          members: value.memberCount,
          applicants: value.applicants,
          rules: rulesOf(value.rules),
          keepFor: Number(value.keepMs),
          keepMessages: Number(value.keepMessages),
          picture: value.picture.length === 0 ? void 0 : objectIdText(value.picture),
          data: dataFromWire(value.data),
          dissolved: value.dissolved,
          frozen: value.frozen,
          direct: value.kind === 2 /* DIRECT */,
          threadsApart: value.threadsApart,
          membersPin: value.membersPin,
          callers: CALLERS[value.callers],
          off: value.off.flatMap((feature) => FEATURES[feature - 1] ?? []),
          version: profile.version,
          ...value.call && { call: { seq: Number(value.call.seq), camera: value.call.camera } }
        };
      }
      /** Returns the version of the known profile, for the request of an `Opening`. */
      asking() {
        this.#pushed = void 0;
        return this.#profile?.version ?? new Uint8Array();
      }
      /** Takes an `Opening`. Returns whether it has made all settings current. */
      opened(opening) {
        const [value, profile] = [opening?.info?.value, this.#pushed ?? opening?.profile ?? this.#profile];
        if (value === void 0 || profile === void 0) return false;
        this.#take(value, profile);
        return true;
      }
      async read(session) {
        this.#pushed = void 0;
        const value = create(GetSettingsSchema, { group: this.#group });
        const answer = await session.request({ case: "getSettings", value }, "settings");
        this.#take(answer.value, this.#pushed ?? answer.profile);
        return this.use();
      }
      /** Returns the settings that the client has, and reports them from now on. */
      use() {
        const wasUsed = this.#isUsed;
        this.#isUsed = true;
        const { known } = this;
        if (known === void 0) throw FolkmootError.of(Code.NotFound);
        if (!wasUsed) this.#changed(known);
        return known;
      }
      /** Lets the next row of the group replace the known one, even if its version is earlier. */
      forgetVersion() {
        if (this.#value !== void 0) this.#value = { ...this.#value, seq: 0n, quiet: 0n };
      }
      /** Takes a changed profile from the server. */
      profile(profile) {
        this.#take(void 0, this.#pushed = profile);
      }
      /** Takes changed rows of the group. */
      rows(rows) {
        for (const { value } of rows) if (value.case === "group") this.#take(value.value, void 0);
      }
      #take(value, profile) {
        if (value !== void 0) this.current.value = this.#value = this.#value && isOlder(value, this.#value) ? this.#value : value;
        if (profile !== void 0) this.current.profile = this.#profile = profile;
        const { known } = this;
        if (known !== void 0) this.#changed(known);
      }
    };
  }
});

// src/link_preview.ts
function previewOf(wire) {
  if (wire === void 0 || !/^https?:\/\//i.test(wire.url)) return void 0;
  const { url, title, description, picture } = wire;
  return { url, title, description, picture };
}
var init_link_preview = __esm({
  "src/link_preview.ts"() {
    "use strict";
  }
});

// src/opened.ts
function unreadable(reason) {
  if (reason === "no_keys") return { reason, next: "unlock" };
  return { reason, next: reason === "key_pending" ? "wait" : "ask_sender" };
}
var openings;
var init_opened = __esm({
  "src/opened.ts"() {
    "use strict";
    openings = /* @__PURE__ */ new WeakMap();
  }
});

// src/packets.ts
function packetFromWire({ greeting, cents, shares, equal }) {
  return { greeting, cents: Number(cents), shares, equal, state: "waiting", taken: 0, takenCents: 0, endsAt: 0, own: void 0 };
}
function packetToWire({ state, taken, takenCents, endsAt }) {
  const code = Object.entries(STATES).find(([, name]) => name === state)?.[0];
  return create(PacketValueSchema, { state: Number(code), taken, takenCents: BigInt(takenCents), rules: { endsAtMs: BigInt(endsAt) } });
}
function sharedOut(packet, told, own) {
  return {
    ...packet,
    state: STATES[told.state] ?? "ended",
    taken: told.taken,
    takenCents: Number(told.takenCents),
    endsAt: Number(told.rules?.endsAtMs ?? 0n),
    own: own === 0n ? void 0 : Number(own)
  };
}
function samePacket(one, other) {
  if (one === void 0 || other === void 0) return one === other;
  return one.state === other.state && one.taken === other.taken && one.endsAt === other.endsAt && one.own === other.own;
}
var STATES;
var init_packets = __esm({
  "src/packets.ts"() {
    "use strict";
    init_esm();
    init_entry_pb();
    STATES = {
      [0 /* WAITING */]: "waiting",
      [1 /* OPEN */]: "open",
      [2 /* ENDED */]: "ended",
      [3 /* UNPAID */]: "unpaid"
    };
  }
});

// src/entry.ts
function genesis(cluster, group) {
  const hasher = blake3.create({ context: utf8.encode("folkmoot v1 chain") });
  return hasher.update(cluster).update(group).digest();
}
function bodyHash(salt, body) {
  const length = new Uint8Array(8);
  new DataView(length.buffer).setBigUint64(0, BigInt(salt.length));
  return blake3.create().update(length).update(salt).update(body).digest();
}
function link(previous, header, hash) {
  const length = new Uint8Array(4);
  new DataView(length.buffer).setUint32(0, header.length);
  return blake3.create().update(previous).update(length).update(header).update(hash).digest();
}
function blanked({ header: whole, chain }) {
  const header = toBinary(EntryHeaderSchema, { ...fromBinary(EntryHeaderSchema, whole), nick: "", blank: true });
  return create(SealedEntrySchema, { header, bodyHash: checksum(header, chain), chain });
}
function isBlank({ header, chain, bodyHash: hash }) {
  if (chain.length !== CHAIN_LEN || !sameBytes(hash, checksum(header, chain))) return false;
  const { blank, nick } = fromBinary(EntryHeaderSchema, header);
  return blank && nick === "";
}
function follows(sealed, previous) {
  const erased2 = sealed.bodyHash.length > 0;
  if (erased2 && sealed.bodyHash.length !== CHAIN_LEN) return false;
  const hash = erased2 ? sealed.bodyHash : bodyHash(sealed.salt, sealed.body);
  return sameBytes(link(previous, sealed.header, hash), sealed.chain) || isBlank(sealed);
}
function readBody(kind, body, holds, fileOf = attachmentOf) {
  switch (kind) {
    case "message":
    case "action":
    case "notice":
    case "edit": {
      const { text, fallback, kind: contentKind, data, attachments, preview, forwarded, forwardedFrom, poll, packet } = fromBinary(ContentSchema, body);
      const uncounted = poll !== void 0 && (holds & HOLDS_POLL) === 0;
      const unpaid = packet !== void 0 && (holds & HOLDS_PACKET) === 0;
      return {
        text,
        fallback: fallback && !uncounted && !unpaid,
        attachments: attachments.map(fileOf),
        forwarded,
        forwardedFrom: forwardedFrom || void 0,
        contentKind: contentKind || void 0,
        data: dataFromWire(data),
        preview: previewOf(preview),
        poll: poll === void 0 || uncounted ? void 0 : pollFromWire(poll),
        packet: packet === void 0 || unpaid ? void 0 : packetFromWire(packet)
      };
    }
    case "join":
      return { ...EMPTY, text: fromBinary(JoinBodySchema, body).nick };
    case "rename":
      return { ...EMPTY, text: fromBinary(RenameBodySchema, body).to };
    case "mute": {
      const { untilMs, reason } = fromBinary(MuteBodySchema, body);
      return { ...EMPTY, text: reason, mutedUntil: Number(untilMs) };
    }
    case "ban": {
      const { untilMs, reason } = fromBinary(BanBodySchema, body);
      return { ...EMPTY, text: reason, bannedUntil: Number(untilMs) || void 0 };
    }
    case "slow": {
      const { intervalMs, reason } = fromBinary(SlowBodySchema, body);
      return { ...EMPTY, text: reason, slowMode: Number(intervalMs) };
    }
    case "profile": {
      const { settings } = fromBinary(ProfileBodySchema, body);
      return { ...EMPTY, settings: settings && changeFromWire(settings) };
    }
    default:
      return EMPTY;
  }
}
function readEntry(sealed) {
  const opening = openings.get(sealed);
  const header = opening?.header ?? fromBinary(EntryHeaderSchema, sealed.header);
  const kind = opening?.isHidden ? "unknown" : KINDS[header.kind] ?? "unknown";
  const erased2 = sealed.bodyHash.length > 0;
  let body = EMPTY;
  try {
    if (opening?.content) body = { ...readBody(kind, opening.content, header.holds & HOLDS_POLL, encryptedAttachmentOf), signer: opening.signer, proof: opening.proof };
    else if (opening?.unreadable) body = { ...EMPTY, unreadable: opening.unreadable };
    else if (!erased2 && header.cipher === 0 /* NONE */) body = readBody(kind, sealed.body, header.holds);
  } catch {
    if (opening !== void 0) body = { ...EMPTY, unreadable: unreadable("damaged") };
  }
  if (opening?.keepMs) {
    const signedEnd = BigInt(hlcMillis(header.hlc) + opening.keepMs);
    if (header.eraseAtMs === 0n || signedEnd < header.eraseAtMs) header.eraseAtMs = signedEnd;
  }
  return {
    seq: Number(header.seq),
    hlc: header.hlc,
    time: Number(header.saidMs) || hlcMillis(header.hlc),
    id: header.id.length === 0 ? "" : messageIdText(header.id),
    kind,
    sender: userText(header.sender),
    nick: header.nick,
    subject: userText(header.subject),
    ...body,
    erased: erased2,
    mentions: header.mentions.map(userText),
    mentionsAll: header.mentionsAll,
    answers: userText(header.answers) || void 0,
    count: Number(header.count),
    atAll: Number(header.atAll),
    clientMsgId: header.clientMsgId,
    device: header.device,
    chain: sealed.chain,
    header
  };
}
var CHAIN_LEN, utf8, checksum, KINDS, userText, EMPTY;
var init_entry = __esm({
  "src/entry.ts"() {
    "use strict";
    init_esm();
    init_blake3();
    init_entry_pb();
    init_app_data();
    init_attachments();
    init_group_settings();
    init_ids();
    init_limits();
    init_link_preview();
    init_opened();
    init_packets();
    init_polls();
    CHAIN_LEN = 32;
    utf8 = new TextEncoder();
    checksum = (header, chain) => link(chain, header, new Uint8Array(CHAIN_LEN));
    KINDS = {
      [1 /* MESSAGE */]: "message",
      [2 /* ACTION */]: "action",
      [3 /* JOIN */]: "join",
      [4 /* LEAVE */]: "leave",
      [5 /* RENAME */]: "rename",
      [6 /* NOTICE */]: "notice",
      [7 /* CREATE */]: "create",
      [8 /* ROLE */]: "role",
      [9 /* MUTE */]: "mute",
      [10 /* BAN */]: "ban",
      [11 /* UNBAN */]: "unban",
      [12 /* PROFILE */]: "profile",
      [13 /* EDIT */]: "edit",
      [14 /* RECALL */]: "recall",
      [15 /* DISSOLVE */]: "dissolve",
      [16 /* LISTED */]: "listed",
      [17 /* SLOW */]: "slow"
    };
    userText = (id) => id.length === 0 ? "" : userIdText(id);
    EMPTY = { text: "", fallback: false, ...NO_EXTRAS, packet: void 0 };
  }
});

// src/responses.ts
function sameReactions(some2, others) {
  return some2.length === others.length && some2.every((one, at) => {
    const other = others[at];
    return one.emoji === other?.emoji && one.count === other.count && one.own === other.own;
  });
}
function withExpected(reactions, { emoji, on }) {
  const known = reactions.find((one) => one.emoji === emoji);
  if ((known?.own ?? false) === on) return reactions;
  const changed3 = { emoji, count: (known?.count ?? 0) + (on ? 1 : -1), own: on };
  return known === void 0 ? [...reactions, changed3] : reactions.map((one) => one === known ? changed3 : one).filter(({ count }) => count > 0);
}
var NOT_COUNTED, NO_REPLIES, NO_REACTIONS, Latest, Responses;
var init_responses = __esm({
  "src/responses.ts"() {
    "use strict";
    init_summary();
    init_ids();
    init_limits();
    init_packets();
    init_polls();
    NOT_COUNTED = { replies: 0, to: 0, last: 0, repliers: [] };
    NO_REPLIES = { replies: 0, lastReply: void 0, repliers: [] };
    NO_REACTIONS = [];
    Latest = class {
      #values = /* @__PURE__ */ new Map();
      get(seq) {
        return this.#values.get(seq)?.value;
      }
      put(seq, value, moment) {
        if (value === void 0 || value.change <= (this.get(seq)?.change ?? -1n)) return;
        this.#values.set(seq, { value, moment });
      }
      /** Removes what an answer leaves out, unless a server has sent it after the request: values of the store have no `change`. Returns the messages. */
      leaveOut({ from, to, since }, told) {
        const gone = [...this.#values].filter(([seq, { value, moment }]) => seq >= from && seq <= to && (moment <= since || value.change === 0n) && !told.has(seq));
        for (const [seq] of gone) this.#values.delete(seq);
        return gone.map(([seq]) => seq);
      }
      forget(first) {
        for (const seq of this.#values.keys()) if (seq < first) this.#values.delete(seq);
      }
    };
    Responses = class {
      #expected = [];
      #reactions = new Latest();
      #own = new Latest();
      #counted = /* @__PURE__ */ new Map();
      /** The replies of the view with their senders, by the first message of their thread. */
      #threads = /* @__PURE__ */ new Map();
      #moment = 0;
      /** Number of answers and pushes until now. */
      get moment() {
        return this.#moment;
      }
      /** Takes a push, or the answer to a request. Returns the messages that may have changed. */
      take({ messages, countedTo }, asked) {
        this.#moment++;
        const seqs2 = /* @__PURE__ */ new Set();
        for (const { seq, reactions, own } of messages) {
          seqs2.add(Number(seq));
          this.#reactions.put(Number(seq), reactions, this.#moment);
          this.#own.put(Number(seq), own, this.#moment);
          if (own !== void 0) this.#confirm(Number(seq));
        }
        if (asked === void 0) return seqs2;
        const having = (field) => new Set(messages.filter((message) => message[field] !== void 0).map(({ seq }) => Number(seq)));
        for (const seq of this.#reactions.leaveOut(asked, having("reactions"))) seqs2.add(seq);
        for (const seq of this.#own.leaveOut(asked, having("own"))) seqs2.add(seq);
        for (const seq of this.#counted.keys()) {
          if (seq < asked.from || seq > asked.to) continue;
          this.#counted.delete(seq);
          seqs2.add(seq);
        }
        for (const seq of this.#threads.keys()) {
          if (seq < asked.from || seq > asked.to) continue;
          this.#counted.set(seq, { ...NOT_COUNTED, to: Number(countedTo) });
          seqs2.add(seq);
        }
        for (const { seq, replies, lastReply, repliers } of messages) {
          if (replies === 0n) continue;
          const users = repliers.filter((user) => user.length > 0).map(userIdText);
          this.#counted.set(Number(seq), { replies: Number(replies), to: Number(countedTo), last: Number(lastReply), repliers: users });
        }
        return seqs2;
      }
      /** Returns the function that ends the expectation. It replaces an earlier one for the same emoji. */
      expect(seq, emoji, on) {
        const expected = { seq, emoji, on };
        this.#expected = [...this.#expected.filter((one) => one.seq !== seq || one.emoji !== emoji), expected];
        return () => void (this.#expected = this.#expected.filter((one) => one !== expected));
      }
      /** Ends the expectations that the server's state fulfils, so that a change on another device shows. */
      #confirm(seq) {
        const own = this.#own.get(seq)?.emoji ?? [];
        this.#expected = this.#expected.filter((one) => one.seq !== seq || own.includes(one.emoji) !== one.on);
      }
      reactions(seq) {
        return this.#expected.filter((one) => one.seq === seq).reduce(withExpected, this.confirmed(seq));
      }
      confirmed(seq) {
        const all = this.#reactions.get(seq);
        if (all === void 0) return NO_REACTIONS;
        const own = this.#own.get(seq)?.emoji ?? [];
        return all.counts.map(({ emoji, count }) => ({ emoji, count: Number(count), own: own.includes(emoji) }));
      }
      /** Returns the poll of a message with its current votes. */
      poll(seq, poll) {
        const told = this.#reactions.get(seq)?.poll;
        return poll === void 0 || told === void 0 ? poll : counted(poll, told, this.#own.get(seq)?.choices ?? []);
      }
      /** Returns the red packet of a message with what was taken. */
      packet(seq, packet) {
        const told = this.#reactions.get(seq)?.packet;
        return packet === void 0 || told === void 0 ? packet : sharedOut(packet, told, this.#own.get(seq)?.shareCents ?? 0n);
      }
      /** Returns the state of the call that a message has begun. */
      call(seq) {
        return summaryOf(this.#reactions.get(seq)?.call, this.#own.get(seq)?.ringAnswer);
      }
      /** Adds a reply of the view. */
      reply(thread, seq, sender) {
        if (thread >= seq) return;
        const replies = this.#threads.get(thread);
        if (replies === void 0) this.#threads.set(thread, /* @__PURE__ */ new Map([[seq, sender]]));
        else replies.set(seq, sender);
      }
      /**
       * Counts the replies in the thread that begins with this message. The server's number can be older or newer than the
       * view. `recallOf` returns the seq of the entry that recalled a message, or 0 if it is unknown.
       */
      replies(thread, recallOf) {
        const [counted2, known] = [this.#counted.get(thread) ?? NOT_COUNTED, this.#threads.get(thread)];
        if (counted2 === NOT_COUNTED && known === void 0) return NO_REPLIES;
        let { replies, last } = counted2;
        if (recallOf(last) !== void 0) last = 0;
        const senders = [];
        for (const [seq, sender] of known ?? []) {
          const recall2 = recallOf(seq);
          if (recall2 === void 0 && sender !== "") senders.push([seq, sender]);
          if (recall2 === void 0) last = Math.max(last, seq);
          if (recall2 === void 0 && seq > counted2.to) replies++;
          if (recall2 !== void 0 && seq <= counted2.to && recall2 > counted2.to) replies--;
        }
        if (replies <= 0) return NO_REPLIES;
        const latest = senders.sort(([a], [b]) => b - a).map(([, sender]) => sender);
        const repliers = [...new Set(latest.length >= replies ? latest : [...latest, ...counted2.repliers])].slice(0, REPLIERS);
        return { replies, lastReply: last === 0 ? void 0 : last, repliers };
      }
      /** Forgets the messages before `first`. */
      forget(first) {
        this.#reactions.forget(first);
        this.#own.forget(first);
        for (const seq of this.#counted.keys()) if (seq < first) this.#counted.delete(seq);
        for (const [thread, replies] of this.#threads) {
          for (const seq of replies.keys()) if (seq < first) replies.delete(seq);
          if (replies.size === 0) this.#threads.delete(thread);
        }
      }
    };
  }
});

// src/view.ts
function messageOf(entry) {
  return {
    seq: entry.seq,
    kind: entry.kind,
    sender: entry.sender,
    nick: entry.nick,
    time: entry.time,
    text: shown(entry),
    attachments: entry.attachments,
    forwarded: entry.forwarded,
    poll: entry.poll && pollOf(entry.poll),
    packet: entry.packet,
    contentKind: entry.contentKind,
    data: entry.data,
    preview: entry.preview,
    edited: void 0,
    recalled: entry.erased,
    replyTo: set(entry.header.replyTo),
    thread: set(entry.header.thread),
    disappears: set(entry.header.eraseAtMs),
    reactions: NO_REACTIONS,
    replies: 0,
    lastReply: void 0,
    repliers: NO_REPLIES.repliers,
    entry,
    forwardedFrom: entry.forwardedFrom,
    mentions: entry.mentions,
    mentionsAll: entry.mentionsAll,
    alsoInGroup: entry.header.alsoInGroup,
    ...opened(entry),
    ...beginsCall(entry) && !entry.erased && { call: summaryOf(), text: entry.text }
  };
}
function changed(message, by) {
  if (by.header.forgets && !message.entry.header.blank) {
    const { entry } = message;
    return withdrawn({ ...message, nick: "", entry: { ...entry, nick: "", header: { ...entry.header, nick: "", blank: true } } });
  }
  if (message.recalled) return message;
  if (by.kind === "recall") return withdrawn(message);
  if (by.erased) return message;
  if (opened(by) && by.sender !== message.sender) return message;
  const attachments = by.attachments.length > 0 ? by.attachments : message.attachments;
  const doubt = message.signer !== void 0 && message.signer !== "current" && { signer: message.signer };
  const removed = by.header.removedMentions.map(userIdText);
  const mentions = [.../* @__PURE__ */ new Set([...message.mentions, ...by.mentions])].filter((user) => !removed.includes(user));
  const mentionsAll = message.mentionsAll && !by.header.removesMentionOfAll;
  return { ...message, mentions, mentionsAll, text: shown(by), contentKind: by.contentKind, data: by.data, preview: by.preview, attachments, edited: by.seq, ...opened(by), ...doubt };
}
var set, NOT_OPENED, withdrawn, opened, shown, isChange, isReply, isHidden, fillsPage, View;
var init_view = __esm({
  "src/view.ts"() {
    "use strict";
    init_attachments();
    init_summary();
    init_emitter();
    init_ids();
    init_packets();
    init_polls();
    init_responses();
    set = (seq) => seq === 0n ? void 0 : Number(seq);
    NOT_OPENED = { unreadable: void 0, proof: void 0 };
    withdrawn = (message) => ({
      ...message,
      text: "",
      ...NO_EXTRAS,
      poll: void 0,
      packet: void 0,
      recalled: true,
      reactions: NO_REACTIONS,
      ...opened(message) && NOT_OPENED,
      ...message.call && { call: void 0 },
      entry: { ...message.entry, text: "", fallback: false, ...NO_EXTRAS, packet: void 0, erased: true, ...opened(message) && NOT_OPENED }
    });
    opened = ({ unreadable: unreadable2, signer, proof }) => (unreadable2 ?? signer) && { unreadable: unreadable2, signer, proof };
    shown = ({ text, fallback }) => fallback ? "" : text;
    isChange = (entry) => entry.kind === "edit" || entry.kind === "recall";
    isReply = (message) => message.thread !== void 0 && (message.kind === "message" || message.kind === "action");
    isHidden = (entry) => entry.kind === "unknown" || entry.kind === "listed" || entry.erased && entry.header.eraseAtMs > 0n;
    fillsPage = (entry) => !isHidden(entry) && !isChange(entry) && (entry.header.thread === 0n || entry.header.alsoInGroup);
    View = class _View extends Emitter {
      #messages = [];
      /** The edits and recalls, by the message that they change. Some of these messages may be on older pages. */
      #changes = /* @__PURE__ */ new Map();
      #responses = new Responses();
      #isHidden;
      /** The messages that the user has not deleted, and all of them. */
      #shown;
      #unsent = [];
      #isUnsentNew = false;
      /** The views of the open windows into the history. */
      #linked = /* @__PURE__ */ new Set();
      /** The messages, oldest first. Unchanged messages are the same objects as before. */
      get messages() {
        const [all, isHidden3] = [this.#messages, this.#isHidden];
        if (isHidden3 === void 0) return all;
        if (this.#shown?.all !== all) this.#shown = { all, messages: all.filter(({ seq }) => !isHidden3(seq)) };
        return this.#shown.messages;
      }
      /** The messages of this client that are not in `messages` yet, oldest first. Show them after all others. */
      get unsent() {
        return this.#unsent;
      }
      /** @internal Listeners learn it a moment later, when a message that has left the outbox is in `messages`. */
      showUnsent(unsent) {
        if (unsent.length === 0 && this.#unsent.length === 0) return;
        this.#unsent = [...unsent];
        if (this.#isUnsentNew) return;
        this.#isUnsentNew = true;
        queueMicrotask(() => {
          this.#isUnsentNew = false;
          this.emit("change", [{ kind: "unsent" }]);
        });
      }
      /** @internal Leaves out the messages that the user has deleted. */
      hide(isHidden3) {
        this.#isHidden = isHidden3;
        this.#shown = void 0;
        for (const view of this.#linked) view.hide(isHidden3);
        this.emit("change", [{ kind: "hidden" }]);
      }
      /** @internal Passes pushes and the user's own changes on to a view of older messages, until the result is called. */
      link(view) {
        this.#linked.add(view);
        if (this.#isHidden !== void 0) view.hide(this.#isHidden);
        const end2 = view.on("change", (changes) => changes.every(({ kind }) => kind === "responses") && this.emit("change", changes));
        return () => {
          this.#linked.delete(view);
          end2();
        };
      }
      /** @internal Forgets entries that have expired. */
      drop(seqs2) {
        this.#messages = this.#messages.filter(({ seq }) => !seqs2.has(seq));
        for (const seq of seqs2) this.#changes.delete(seq);
        this.emit("change", [{ kind: "expired" }]);
      }
      /** Returns the message with this seq, if the view or an open `HistoryWindow` has it. */
      get(seq) {
        if (this.#isHidden?.(seq) === true) return void 0;
        const at = this.#place(this.#messages, seq);
        return at === void 0 ? [...this.#linked].map((view) => view.get(seq)).find(Boolean) : this.#messages[at];
      }
      /** @internal Adds the next entries of the log, and forgets those before `first`. */
      append(entries, first) {
        const messages = [...this.#messages];
        const changes = [];
        const answered = /* @__PURE__ */ new Set();
        for (const entry of entries) {
          if (isHidden(entry)) continue;
          if (!isChange(entry)) {
            const message = messageOf(entry);
            messages.push(message);
            changes.push({ kind: "added", seq: entry.seq });
            answered.add(entry.seq);
            if (!isReply(message)) continue;
            this.#responses.reply(message.thread, entry.seq, entry.sender);
            answered.add(message.thread);
            continue;
          }
          const target = Number(entry.header.target);
          this.#changes.set(target, [...this.#changes.get(target) ?? [], entry]);
          const at = this.#place(messages, target);
          const before = at === void 0 ? void 0 : messages[at];
          if (at === void 0 || before === void 0) continue;
          const after = changed(before, entry);
          if (after.recalled && after.thread !== void 0) answered.add(after.thread);
          if (after === before) continue;
          messages[at] = after;
          changes.push({ kind: after.recalled ? "recalled" : "edited", seq: target });
        }
        const full = (messages[0]?.seq ?? first) < first;
        if (full) this.#forget(first);
        this.#messages = full ? messages.filter((message) => message.seq >= first) : messages;
        const added = entries[0]?.seq ?? 0;
        changes.push(...this.#refresh(answered).filter((change) => change.seq < added));
        if (changes.length > 0) this.emit("change", changes);
      }
      /** @internal Adds the entries before the first one. */
      prepend(entries) {
        const older2 = new _View();
        older2.append(entries, 0);
        const messages = older2.messages.map((message) => (this.#changes.get(message.seq) ?? []).reduce(changed, message));
        for (const [target, changes] of older2.#changes) {
          this.#changes.set(target, [...changes, ...this.#changes.get(target) ?? []]);
        }
        for (const { thread, seq, sender } of messages.filter(isReply)) this.#responses.reply(thread, seq, sender);
        this.#messages = [...messages, ...this.#messages];
        this.#refresh(messages.map((message) => message.seq));
        this.emit("change", [{ kind: "older" }]);
      }
      /** @internal The `since` of a request for reactions and replies. */
      get moment() {
        return this.#responses.moment;
      }
      /** @internal Takes reactions and replies: a push, or the answer to a request. */
      respond(answer, asked) {
        this.#report(this.#responses.take(answer, asked));
        if (asked === void 0) for (const view of this.#linked) view.respond(answer);
      }
      /** @internal Shows a reaction of this user, or its removal, until a server confirms it or the result is called. */
      expectReaction(seq, emoji, on) {
        const ends = [this.#responses.expect(seq, emoji, on), ...[...this.#linked].map((view) => view.expectReaction(seq, emoji, on))];
        this.#report([seq]);
        return () => {
          for (const end2 of ends) end2();
          this.#report([seq]);
        };
      }
      /** @internal The reactions to a message that a server has confirmed. */
      confirmedReactions({ seq, recalled }) {
        return recalled ? NO_REACTIONS : this.#responses.confirmed(seq);
      }
      #report(seqs2) {
        const changes = this.#refresh(seqs2);
        if (changes.length > 0) this.emit("change", changes);
      }
      /** @internal Removes everything: the client reads the log again. */
      restart() {
        this.#messages = [];
        this.#changes.clear();
        this.#responses.forget(Infinity);
        this.emit("change", [{ kind: "restarted" }]);
      }
      /** Shows the current reactions and replies of these messages. Returns what changed. */
      #refresh(seqs2) {
        const before = this.#messages;
        const after = /* @__PURE__ */ new Map();
        const changes = [];
        for (const seq of seqs2) {
          const at = this.#place(before, seq);
          const message = at === void 0 ? void 0 : before[at];
          if (at === void 0 || message === void 0) continue;
          const reactions = message.recalled ? NO_REACTIONS : this.#responses.reactions(seq);
          const { replies, lastReply, repliers } = this.#responses.replies(seq, (reply) => this.#recallOf(reply));
          const poll = this.#responses.poll(seq, message.poll);
          const packet = this.#responses.packet(seq, message.packet);
          const call = message.call && this.#responses.call(seq);
          const isSame = replies === message.replies && lastReply === message.lastReply && repliers.join() === message.repliers.join() && samePoll(poll, message.poll) && samePacket(packet, message.packet) && JSON.stringify(call) === JSON.stringify(message.call);
          if (isSame && sameReactions(reactions, message.reactions)) continue;
          after.set(at, { ...message, reactions, poll, packet, replies, lastReply, repliers, ...call && { call } });
          changes.push({ kind: "responses", seq });
        }
        if (changes.length > 0) this.#messages = before.map((message, at) => after.get(at) ?? message);
        return changes;
      }
      /** The seq of the entry that recalled a message, or 0 if the view does not have this entry. */
      #recallOf(seq) {
        const recall2 = this.#changes.get(seq)?.find((entry) => entry.kind === "recall");
        const message = this.#messages[this.#place(this.#messages, seq) ?? -1];
        return recall2?.seq ?? (message?.recalled === true ? 0 : void 0);
      }
      /** Forgets the changes before `first`. Later ones stay: their messages can be loaded again. */
      #forget(first) {
        this.#responses.forget(first);
        for (const [target, changes] of this.#changes) {
          const kept = changes.filter((entry) => entry.seq >= first);
          if (kept.length === 0) this.#changes.delete(target);
          else if (kept.length < changes.length) this.#changes.set(target, kept);
        }
      }
      #place(messages, seq) {
        let [low, high] = [0, messages.length];
        while (low < high) {
          const middle = low + high >> 1;
          if (messages[middle].seq < seq) low = middle + 1;
          else high = middle;
        }
        return messages[low]?.seq === seq ? low : void 0;
      }
    };
  }
});

// src/messages.ts
function messagesOf({ entries, changes }) {
  const view = new View();
  view.append([...entries, ...changes].map((sealed) => readEntry(sealed)), 0);
  return view.messages;
}
async function readThread(session, group, thread, { before = 0, limit = 0 }) {
  const value = create(GetMessagesSchema, { group, thread: BigInt(thread), before: BigInt(before), limit });
  const answer = await session.request({ case: "getMessages", value }, "messages");
  return { messages: messagesOf(answer), more: answer.more };
}
async function readShownReplies(session, group, thread, wanted, shownOf) {
  const { messages, more } = await readThread(session, group, thread, wanted);
  const shown2 = shownOf(messages);
  const before = messages[0]?.seq ?? Infinity;
  const isSkipped = more && shown2.length === 0 && before < (wanted.before || Infinity);
  return isSkipped ? readShownReplies(session, group, thread, { ...wanted, before }, shownOf) : { messages: shown2, more };
}
async function readSeqAt(session, group, time) {
  const value = create(GetMessagesSchema, { group, atMs: BigInt(Math.max(1, Math.floor(time))) });
  return Number((await session.request({ case: "getMessages", value }, "messages")).seqAtTime) || void 0;
}
async function readMessages(session, group, seqs2) {
  const value = create(GetMessagesSchema, { group, seqs: seqs2.map(BigInt) });
  return messagesOf(await session.request({ case: "getMessages", value }, "messages")).filter(({ seq }) => seqs2.includes(seq));
}
var init_messages = __esm({
  "src/messages.ts"() {
    "use strict";
    init_esm();
    init_entry();
    init_client_pb();
    init_view();
  }
});

// src/moderator_notice.ts
function subjectOf(group, seq) {
  if (isSelfGroup(group)) return { about: "person", user: `u${group.slice(1)}` };
  return seq === 0 ? { about: "group", group } : { about: "message", group, seq };
}
function moderatorNoticeOf({ id, text, atMs, untilMs, about }) {
  if (about === void 0) return void 0;
  const { name, isAuthor, mayAnswer, seen } = about;
  const reasons = [...REPORT_REASONS, "rule"];
  return {
    id: hex(id),
    text,
    time: Number(atMs),
    until: Number(untilMs),
    ...subjectOf(groupIdText(about.group), Number(about.seq)),
    name,
    isAuthor,
    decision: DECISIONS[about.decision - 1] ?? "acted",
    ...about.reason > 0 && { reason: reasons[about.reason - 1] ?? "other" },
    ...about.untilMs > 0n && { endsAt: Number(about.untilMs) },
    mayAnswer,
    seen
  };
}
var REPORT_REASONS, DECISIONS, isSelfGroup;
var init_moderator_notice = __esm({
  "src/moderator_notice.ts"() {
    "use strict";
    init_ids();
    REPORT_REASONS = ["spam", "harassment", "hate", "violence", "sexual", "illegal", "other"];
    DECISIONS = ["dismiss", "remove", "mute", "ban", "disable", "remove_all", "freeze", "dissolve", "lift"];
    isSelfGroup = (group) => group.startsWith("s");
  }
});

// src/own_values.ts
function keptOf({ group, value }) {
  const hidden = (value?.hidden ?? []).map(({ from, more, before, counted: counted2 }) => ({ from: Number(from), to: Number(from + more), before: Number(before), count: Number(before + counted2) }));
  const moderatorNotices = (value?.notices ?? []).flatMap((notice) => moderatorNoticeOf(notice) ?? []);
  const notices = (value?.notices ?? []).filter(({ about }) => about === void 0).map(({ id, text, sender, bot, behind, atMs, untilMs }) => ({
    id: hex(id),
    text,
    sender: sender.length === 0 ? "" : userIdText(sender),
    behind: Number(behind),
    time: Number(atMs),
    until: Number(untilMs),
    ...bot === "" ? {} : { bot }
  }));
  const { changed: changed3 = 0n, drafted = 0n, draft = "", mutedUntilMs = 0n, folder, markedUnread, unreadFrom } = value ?? {};
  return [groupIdText(group), {
    changed: hlcText(changed3),
    drafted: hlcText(drafted),
    draft,
    hidden,
    notices,
    mutedUntil: Number(mutedUntilMs),
    folder,
    markedUnread,
    unreadFrom: Number(unreadFrom) || void 0,
    ...moderatorNotices.length > 0 && { moderatorNotices }
  }];
}
function both(mine, theirs) {
  if (theirs.includes(mine)) return theirs;
  return mine.includes(theirs) ? mine : `${theirs}
${mine}`;
}
var NOTHING, DOUBTED2, isHidden2, clearedTo, hiddenUnread, OwnValues;
var init_own_values = __esm({
  "src/own_values.ts"() {
    "use strict";
    init_ids();
    init_limits();
    init_moderator_notice();
    NOTHING = { changed: "", drafted: hlcText(0n), draft: "", hidden: [], notices: [], mutedUntil: 0 };
    DOUBTED2 = hlcText(0n);
    isHidden2 = ({ hidden }, seq) => hidden.some(({ from, to }) => from <= seq && seq <= to);
    clearedTo = ({ hidden: [first] }) => first !== void 0 && first.from <= 1 ? first.to : 0;
    hiddenUnread = ({ hidden }, read2) => hidden.reduce((sum, { before, count }) => sum + Math.max(0, count - Math.max(before, read2)), 0);
    OwnValues = class {
      groups = /* @__PURE__ */ new Map();
      #unsaved = /* @__PURE__ */ new Map();
      get(group) {
        return this.groups.get(group) ?? NOTHING;
      }
      draft(group) {
        return this.#unsaved.get(group)?.text ?? this.get(group).draft;
      }
      /** The user has written this. */
      write(group, text) {
        this.#unsaved.set(group, { text, sent: this.#unsaved.get(group)?.sent });
      }
      /** Continues with a draft from an earlier visit, unless the user has already written something else. */
      restore(group, text) {
        if (!this.#unsaved.has(group)) this.write(group, text);
      }
      /** The text that the server does not have. */
      unsaved(group) {
        return this.#unsaved.get(group)?.text;
      }
      forget(group) {
        this.#unsaved.delete(group);
      }
      /** The groups whose drafts the server should get. Long ones stay on this device. */
      get toSave() {
        const encoder = new TextEncoder();
        return [...this.#unsaved].filter(([group, { text }]) => text !== this.get(group).draft && encoder.encode(text).length <= DRAFT_MAX).map(([group]) => group);
      }
      /** The client sends the draft of a group. */
      sending(group) {
        const text = this.draft(group);
        this.#unsaved.set(group, { text, sent: text });
        return text;
      }
      /** From now on, each state of the server replaces the known one, even an older state. */
      doubt() {
        for (const [group, kept] of this.groups) this.groups.set(group, { ...kept, changed: DOUBTED2 });
      }
      /** Empty states for the groups of which the server has sent none since `doubt`. */
      get unconfirmed() {
        return [...this.groups].filter(([, { changed: changed3 }]) => changed3 === DOUBTED2).map(([group]) => [group, { ...NOTHING, changed: hlcText(1n) }]);
      }
      /** Takes a state of the server. Returns false if this client knows it, or a later one. */
      take(group, now) {
        const before = this.get(group);
        if (before.changed >= now.changed) return false;
        this.groups.set(group, now);
        const unsaved = this.#unsaved.get(group);
        if (unsaved === void 0 || before.drafted === now.drafted) return true;
        let { text } = unsaved;
        if (unsaved.sent !== now.draft) text = text === before.draft ? now.draft : both(text, now.draft);
        if (text === now.draft) this.#unsaved.delete(group);
        else this.#unsaved.set(group, { text, sent: void 0 });
        return true;
      }
    };
  }
});

// src/thread_marks.ts
function threadCounts(followed) {
  const unread = [...followed].filter((thread) => thread.unread > 0);
  return { threads: unread.length, threadMentions: unread.filter(({ mention }) => mention !== void 0).length };
}
function merge(earlier, later) {
  return { ...later, read: Math.max(later.read, earlier?.read ?? 0), follow: later.follow ?? earlier?.follow };
}
var ALL_THREADS, keyOf, parse, mergeTexts, ThreadMarks;
var init_thread_marks = __esm({
  "src/thread_marks.ts"() {
    "use strict";
    init_esm();
    init_backoff();
    init_errors();
    init_threads_pb();
    init_ids();
    init_limits();
    ALL_THREADS = 0;
    keyOf = (group, root) => `${group} ${root}`;
    parse = (text) => JSON.parse(text);
    mergeTexts = (earlier, later) => JSON.stringify(merge(parse(earlier), parse(later)));
    ThreadMarks = class {
      #store;
      #random;
      #accepted;
      #waiting = /* @__PURE__ */ new Map();
      #callers = /* @__PURE__ */ new Map();
      /** Positions that this client has marked. Answers of a server can be older. */
      #read = /* @__PURE__ */ new Map();
      #session;
      #sending;
      #closed;
      /** `Folkmoot` makes it. `accepted` gets the id of a group whose threads have changed on the server. */
      constructor(store, random, accepted) {
        this.#store = store;
        this.#random = random;
        this.#accepted = accepted;
      }
      /** Takes over the marks of earlier visits. */
      async restore() {
        for (const text of await this.#store?.waiting("threadMark") ?? []) {
          const mark = parse(text);
          this.#setWaiting(merge(mark, this.#waiting.get(keyOf(mark.group, mark.root)) ?? mark));
        }
      }
      /** Resolves when a server has accepted the mark, or another tab has sent it or a later one. Rejects on a refusal. */
      add(mark) {
        if (this.#closed !== void 0) return Promise.reject(this.#closed);
        const key = keyOf(mark.group, mark.root);
        const merged = merge(this.#waiting.get(key), mark);
        const addition = { added: JSON.stringify(mark), merge: mergeTexts };
        this.#setWaiting(merged);
        void this.#store?.keepWaiting("threadMark", key, JSON.stringify(merged), addition);
        return new Promise((resolve, reject) => {
          this.#callers.set(key, [...this.#callers.get(key) ?? [], (error) => error ? reject(error) : resolve()]);
          this.#kick();
        });
      }
      /** A thread of the server's answer, after the marks of this client. */
      apply(group, state) {
        const [root, last, named] = [Number(state.root), Number(state.last), Number(state.named)];
        const marked = [root, ALL_THREADS].map((one) => this.#read.get(keyOf(group, one)) ?? 0);
        const read2 = Math.max(Number(state.read), ...marked);
        const isFollowed = this.#waiting.get(keyOf(group, root))?.follow ?? !state.off;
        const unread = isFollowed && read2 < last ? state.unread : 0;
        const mention = unread > 0 && named > read2 ? named : void 0;
        return { root, isFollowed, read: read2, unread, mention, lastReply: last || void 0 };
      }
      /** Call it before you ask a server, and its result with the answer: that has the marks which are accepted now. */
      asking(group) {
        const accepted = [...this.#read].filter(([key]) => key.startsWith(`${group} `) && !this.#waiting.has(key));
        return () => {
          for (const [key, read2] of accepted) {
            if (this.#read.get(key) === read2 && !this.#waiting.has(key)) this.#read.delete(key);
          }
        };
      }
      /** The threads of a group for which a decision to follow still waits. */
      newlyFollowed(group) {
        return [...this.#waiting.values()].filter((mark) => mark.group === group && mark.follow).map(({ root }) => root);
      }
      /** Gives up the marks of a group: in another history, their seqs name other entries. */
      discard(group) {
        for (const key of this.#read.keys()) if (key.startsWith(`${group} `)) this.#read.delete(key);
        for (const [key, mark] of this.#waiting) {
          if (mark.group !== group) continue;
          this.#settle(key);
          void this.#store?.deleteWaiting("threadMark", key);
        }
      }
      attach(session) {
        this.#session = session;
        this.#kick();
      }
      /** Resolves when the current session has sent what it can. */
      async flush() {
        await this.#sending;
      }
      /** Fails the open calls, and all further ones. The store keeps the marks for the next client. */
      close(why) {
        this.#closed = why;
        for (const settle of [...this.#callers.values()].flat()) settle(why);
        this.#callers.clear();
      }
      #setWaiting(mark) {
        const key = keyOf(mark.group, mark.root);
        const read2 = Math.max(mark.read, this.#read.get(key) ?? 0);
        this.#waiting.set(key, mark);
        this.#read.delete(key);
        this.#read.set(key, read2);
        for (const oldest of this.#read.keys()) {
          if (this.#read.size <= THREAD_MARKS_MAX) break;
          this.#read.delete(oldest);
          this.#settle(oldest);
        }
      }
      #settle(key, error) {
        const mark = this.#waiting.get(key);
        if (mark === void 0) return;
        this.#waiting.delete(key);
        if (error !== void 0) this.#read.delete(key);
        void this.#store?.deleteWaiting("threadMark", key, JSON.stringify(mark));
        for (const settle of this.#callers.get(key) ?? []) settle(error);
        this.#callers.delete(key);
      }
      /** Follows what other tabs have done with a mark. It takes over what they have added, because they may be closed. */
      async #followOtherTabs(store, key) {
        const own = this.#waiting.get(key);
        if (own === void 0) return;
        const latest = await store.latestWaiting("threadMark", key, JSON.stringify(own));
        if (this.#waiting.get(key) !== own) return this.#followOtherTabs(store, key);
        if (latest !== void 0) return this.#setWaiting(parse(latest));
        this.#settle(key);
        this.#accepted(own.group);
      }
      #kick() {
        if (this.#sending !== void 0 || this.#waiting.size === 0 || !this.#session?.alive) return;
        this.#sending = this.#send(this.#session).finally(() => {
          this.#sending = void 0;
          this.#kick();
        });
      }
      async #send(session) {
        let attempt2 = 0;
        for (const key of this.#waiting.keys()) {
          if (this.#store !== void 0) await this.#followOtherTabs(this.#store, key);
          const mark = this.#waiting.get(key);
          if (mark === void 0) continue;
          const { group, root, read: read2, follow } = mark;
          try {
            const fields = { group: groupIdBytes(group), root: BigInt(root), read: BigInt(read2) };
            const value = create(MarkThreadSchema, follow === void 0 ? fields : { ...fields, follow });
            await session.request({ case: "markThread", value }, "ok");
            if (this.#waiting.get(key) === mark) this.#settle(key);
            this.#accepted(group);
          } catch (thrown) {
            const error = asError(thrown);
            if (!session.alive) return;
            if (!error.temporary) {
              if (this.#waiting.get(key) === mark) this.#settle(key, error);
              continue;
            }
            const latest = this.#waiting.get(key);
            if (this.#waiting.delete(key) && latest !== void 0) this.#waiting.set(key, latest);
            const wait = Math.max(error.retryAfterMs, fullJitter(attempt2++, this.#random));
            await new Promise((resolve) => setTimeout(resolve, wait));
          }
        }
      }
    };
  }
});

// src/open_row.ts
var open_row_exports = {};
__export(open_row_exports, {
  advanced: () => advanced
});
function countLoaded({ me, entries, isBlocked }, readTo, end2, kept) {
  const unread = /* @__PURE__ */ new Map();
  for (const entry of entries) {
    const { seq, header } = entry;
    if (seq <= readTo || seq > end2) continue;
    const ofMe = (entry.mentions.includes(me) || entry.answers === me) && !isBlocked(entry.sender);
    if (header.countable) unread.set(seq, { ofMe, ofAll: entry.mentionsAll });
    const target = unread.get(Number(header.target));
    if (target === void 0) continue;
    if (entry.kind === "recall" && header.hlcInEventId) unread.delete(Number(header.target));
    target.ofMe = addsMention(entry, me) && !isBlocked(entry.sender) || target.ofMe && !removesMention(entry, me);
    target.ofAll &&= !header.removesMentionOfAll;
  }
  const all = [...unread];
  return {
    unread: all.filter(([seq]) => !isHidden2(kept, seq)).length,
    mentions: all.filter(([, { ofMe }]) => ofMe).length,
    mentionsAll: all.filter(([, { ofAll }]) => ofAll).length
  };
}
function countsOf(known, log, readTo, news, kept) {
  const { me, entries } = log;
  const now = countLoaded(log, readTo, Infinity, kept);
  const isMentionEdit = (entry) => entry.seq > readTo && addsMention(entry, me);
  if (log.after <= readTo && !entries.some(isMentionEdit)) return { ...now, editMentions: 0 };
  const { shown: shown2, editMentions = 0 } = known;
  const changesUnknown = (entry) => {
    const target = Number(entry.header.target);
    if (entry.kind !== "recall" && !entry.header.removesMentionOfAll && !removesMention(entry, me)) return false;
    return target > readTo ? !entries.some(({ seq }) => seq === target) : editMentions > 0;
  };
  if (readTo !== known.readTo || news.some((entry) => isMentionEdit(entry) || changesUnknown(entry))) return void 0;
  const before = countLoaded(log, readTo, shown2.headSeq ?? 0, kept);
  return {
    unread: shown2.unread + now.unread - before.unread,
    mentions: shown2.mentions - editMentions + now.mentions - before.mentions,
    mentionsAll: (shown2.mentionsAll ?? 0) + now.mentionsAll - before.mentionsAll,
    editMentions
  };
}
function beginningOf(text) {
  const bytes2 = new TextEncoder().encode(text);
  let end2 = LAST_LINE_BYTES;
  if (bytes2.length <= end2) return text;
  while (bytes2[end2] >> 6 === 2) end2--;
  return new TextDecoder().decode(bytes2.subarray(0, end2));
}
function changed2(line, entries) {
  let { text, nick, recalled } = line;
  for (const entry of entries) {
    if (Number(entry.header.target) !== line.seq) continue;
    if (entry.kind === "edit") text = entry.text;
    if (entry.header.forgets) nick = "";
    recalled ||= entry.kind === "recall";
  }
  return { ...line, nick, recalled, text: recalled ? "" : beginningOf(text) };
}
function lineOf(known, log, news, kept, now) {
  const endOf = ({ header, time: time2 }) => Math.min(Number(header.eraseAtMs) || Infinity, time2 + (log.keepFor || Infinity));
  const isShown = (entry) => ["message", "action", "notice"].includes(entry.kind) && !entry.header.inThread;
  const found = log.entries.findLast((entry) => isShown(entry) && !isHidden2(kept, entry.seq) && endOf(entry) > now);
  const { last } = known.shown;
  const { time, expires = 0 } = known;
  if (last && last.seq > (found?.seq ?? 0) && !isHidden2(kept, last.seq) && (expires || Infinity) > now) {
    return { last: changed2(last, news), time, expires };
  }
  if (found !== void 0) {
    const { seq, sender, nick, hlc: hlc2, text, erased: erased2 } = found;
    const line = changed2({ seq, sender, nick, time: hlcMillis(hlc2), text, recalled: erased2 }, log.entries);
    return { last: line, time: hlcText(hlc2), expires: endOf(found) < Infinity ? endOf(found) : 0 };
  }
  const mayBeGone = known.readTo === HIDDEN_CHANGED || news.some((entry) => entry.kind === "recall" || isShown(entry));
  if (mayBeGone) return void 0;
  const newest = news.at(-1);
  return { last, time: !last && newest?.count === 0 ? hlcText(newest.hlc) : time, expires };
}
function advanced(known, log, kept, now) {
  const { headSeq } = known.shown;
  if (known.readTo === void 0 || headSeq === void 0) return void 0;
  const shown2 = { ...known.shown, ...pushedOf(log) };
  if (log.tip < headSeq) return { ...known, shown: shown2 };
  const news = log.entries.filter(({ seq }) => seq > headSeq);
  const needsServer = ({ kind, settings, subject }) => kind === "dissolve" || settings?.keepFor !== void 0 || kind === "role" && subject === log.me && !log.value;
  if (log.after > headSeq || news.some(needsServer)) return void 0;
  const readTo = Math.max(log.readTo, known.readTo);
  const [counts, line] = [countsOf(known, log, readTo, news, kept), lineOf(known, log, news, kept, now)];
  if (counts === void 0 || line === void 0) return void 0;
  const { unread, editMentions } = counts;
  const mentions = Math.min(counts.mentions, unread, MENTIONS_MAX) + editMentions;
  const mentionsAll = Math.min(counts.mentionsAll, unread);
  return {
    shown: { ...shown2, unread, mentions, mentionsAll, last: line.last, headSeq: log.tip },
    time: line.time,
    expires: line.expires,
    count: news.at(-1)?.count ?? known.count,
    editMentions,
    readTo
  };
}
var addsMention, removesMention, pushedOf;
var init_open_row = __esm({
  "src/open_row.ts"() {
    "use strict";
    init_app_data();
    init_conversation_types();
    init_ids();
    init_limits();
    init_own_values();
    init_thread_marks();
    addsMention = ({ header, mentions }, me) => header.addsMentions && mentions.includes(me);
    removesMention = ({ header }, me) => header.removedMentions.map(userIdText).includes(me);
    pushedOf = ({ value, profile, threads, isAdmin }) => ({
      ...profile?.name && { name: profile.name },
      ...threads && threadCounts(threads),
      ...value && {
        picture: value.picture.length === 0 ? void 0 : objectIdText(value.picture),
        data: dataFromWire(value.data),
        applicants: isAdmin ? value.applicants : 0
      }
    });
  }
});

// src/inflate.ts
function canInflate() {
  return typeof DecompressionStream === "function";
}
async function inflate(deflated) {
  const stream = new DecompressionStream("deflate");
  const writer = stream.writable.getWriter();
  writer.write(deflated).then(() => writer.close()).catch(() => {
  });
  const reader = stream.readable.getReader();
  const frame = new Uint8Array(FRAME_MAX);
  for (let length = 0; ; ) {
    const { value, done: done2 } = await reader.read();
    if (done2) return frame.slice(0, length);
    if (length + value.length > FRAME_MAX) {
      await reader.cancel();
      throw new RangeError("it sent a compressed answer that is too large");
    }
    frame.set(value, length);
    length += value.length;
  }
}
var init_inflate = __esm({
  "src/inflate.ts"() {
    "use strict";
    init_limits();
  }
});

// src/session.ts
function closeError(close, text) {
  if (close < 4e3 || close > 4999) return disconnected(text || `close code ${close}`);
  const [, number, reason = ""] = /^(\d+) ?(.*)$/s.exec(text) ?? [];
  const known = FolkmootError.of(number === void 0 ? close - 4e3 : Number(number));
  return new FolkmootError(known.code, known.name, reason || known.message, known.temporary);
}
function replyOf(body, expect) {
  if (!isReply2(body.case, expect)) throw protocolError(`it answered with ${body.case} instead of ${expect}`);
  return body.value;
}
function isForEncrypted({ value, case: name }) {
  const { group, encrypted: encrypted2 } = value;
  return Boolean(encrypted2) || group !== void 0 && isEncrypted(group) && name !== "getCall";
}
var isReply2, isArrayBuffer, Session;
var init_session = __esm({
  "src/session.ts"() {
    "use strict";
    init_esm();
    init_errors();
    init_client_pb();
    init_ids();
    init_inflate();
    init_limits();
    isReply2 = (name, expect) => name === expect || name === "marked" && expect === "ok";
    isArrayBuffer = (data) => Object.prototype.toString.call(data) === "[object ArrayBuffer]";
    Session = class _Session {
      /** Resolves with the reason when the connection has ended. */
      ended;
      #socket;
      #hooks;
      #open = /* @__PURE__ */ new Map();
      /** The frames of those that wait until the server has answered others. */
      #unsent = /* @__PURE__ */ new Map();
      #nextId = 1n;
      #dead;
      #finish;
      #welcome;
      #stamp = 0n;
      /** Milliseconds that the clock of this device is behind. */
      #clockError = 0;
      #heartbeat;
      #closing;
      /** What has arrived behind an answer that is being inflated. */
      #waiting;
      /** What the server was told last. */
      #isAway = false;
      #awayRetry;
      /** The nodes to which the server sent this client when it ended the session. */
      others = [];
      constructor(socket, hooks) {
        this.#socket = socket;
        this.#hooks = hooks;
        this.ended = new Promise((resolve) => this.#finish = resolve);
        socket.binaryType = "arraybuffer";
        socket.onmessage = (event) => this.#inOrder(() => this.#receive(event.data));
        let reason = "";
        socket.onerror = (event) => reason = event.message ?? "";
        socket.onclose = (event) => this.#inOrder(() => this.#end(this.#closing ?? closeError(event.code, event.reason || reason)));
      }
      /** Connects and does the handshake. Rejects with a FolkmootError. */
      static async open(WebSocket, url, hello, hooks, deadlineMs = CONNECT_DEADLINE_MS) {
        let session;
        try {
          session = new _Session(new WebSocket(url), hooks);
        } catch (error) {
          throw disconnected(asError(error).message);
        }
        hooks.opening?.(session);
        const late = setTimeout(() => session.end(deadlineError()), deadlineMs);
        try {
          await new Promise((resolve, reject) => {
            session.#socket.onopen = () => session.alive ? resolve() : session.#socket.close(1e3);
            void session.ended.then(reject);
          });
          const value = hello();
          session.#isAway = value.away;
          const welcome = await session.request({ case: "hello", value }, "welcome");
          session.#welcome = welcome;
          session.#takeStamp(welcome.stamp);
          session.#beat(welcome.heartbeatMs || HEARTBEAT_MS);
          return session;
        } catch (error) {
          session.end(asError(error));
          throw asError(error);
        } finally {
          clearTimeout(late);
        }
      }
      /** The server's greeting. */
      get welcome() {
        if (this.#welcome === void 0) throw new TypeError("the session has no Welcome yet");
        return this.#welcome;
      }
      /** The latest stamp of the server: new client message ids begin with it. */
      get stamp() {
        return this.#stamp;
      }
      /** The time in milliseconds since 1970, also on a device with a wrong clock. */
      now() {
        return Date.now() + this.#clockError;
      }
      /** Whether the connection is still open. */
      get alive() {
        return this.#dead === void 0;
      }
      /** Sends a request and waits for its reply. Rejects with a FolkmootError. */
      request(request, expect, deadlineMs) {
        const gated = this.#hooks.gate?.request(this, request);
        if (gated !== void 0) return gated.then((body) => replyOf(body, expect));
        if (isForEncrypted(request)) return Promise.reject(noEncryption());
        return this.#request(request, expect, deadlineMs);
      }
      /** Sends a request that has passed the gate of this tab or another one. Resolves with its reply, whatever it is. Rejects with a FolkmootError. */
      forward(request) {
        return this.#request(request, void 0);
      }
      /** Tells the server not to send the entries of these groups any more. */
      async deactivate(groups) {
        const requests = [];
        for (let at = 0; at < groups.length; at += ACTIVE_GROUPS_MAX) {
          const value = create(DeactivateSchema, { groups: groups.slice(at, at + ACTIVE_GROUPS_MAX) });
          requests.push(this.request({ case: "deactivate", value }, "ok"));
        }
        await Promise.all(requests).catch(() => {
        });
      }
      /** Tells the server whether the user has turned away, unless it knows this. */
      setAway(isAway) {
        if (isAway === this.#isAway) return;
        this.#isAway = isAway;
        this.#reportAway();
      }
      #reportAway() {
        this.request({ case: "setAway", value: { $typeName: "folkmoot.v1.SetAway", away: this.#isAway } }, "ok").catch((error) => {
          if (!this.alive || !asError(error).temporary) return;
          clearTimeout(this.#awayRetry);
          this.#awayRetry = setTimeout(() => this.#reportAway(), AWAY_RETRY_MS);
        });
      }
      #request(request, expect, deadlineMs = REQUEST_DEADLINE_MS) {
        return new Promise((resolve, reject) => {
          if (this.#dead !== void 0) return reject(this.#dead);
          const isPing = request.case === "ping";
          if (!isPing && this.#unsent.size >= UNSENT_REQUESTS) return reject(FolkmootError.of(Code.TooManyRequests));
          const id = this.#nextId++;
          const bytes2 = toBinary(ClientFrameSchema, create(ClientFrameSchema, { id, request }));
          if (bytes2.length > (this.#welcome?.maxFrame || FRAME_MAX)) {
            return reject(FolkmootError.of(Code.FrameTooLarge));
          }
          const timer = setTimeout(() => {
            this.#forget(id);
            reject(deadlineError());
          }, deadlineMs);
          this.#open.set(id, { expect, resolve, reject, timer });
          if (isPing) this.#send(bytes2);
          else this.#unsent.set(id, bytes2);
          this.#sendUnsent();
        });
      }
      #forget(id) {
        this.#open.delete(id);
        this.#unsent.delete(id);
        this.#sendUnsent();
      }
      #sendUnsent() {
        for (const [id, bytes2] of this.#unsent) {
          if (this.#open.size - this.#unsent.size >= OPEN_REQUESTS) return;
          this.#unsent.delete(id);
          this.#send(bytes2);
        }
      }
      /** Tells the server that the client disconnects, and ends the connection. */
      goodbye() {
        if (this.#dead === void 0) {
          const request = { case: "goodbye", value: { $typeName: "folkmoot.v1.Goodbye" } };
          this.#send(toBinary(ClientFrameSchema, create(ClientFrameSchema, { id: this.#nextId++, request })));
        }
        this.end(disconnected("goodbye"));
      }
      /** Ends the connection. Open requests fail with `why`. */
      end(why) {
        this.#end(why);
        try {
          this.#socket.close(1e3);
        } catch {
        }
      }
      #send(bytes2) {
        try {
          this.#socket.send(bytes2);
        } catch (error) {
          this.end(disconnected(asError(error).message));
        }
      }
      #end(why) {
        if (this.#dead !== void 0) return;
        this.#dead = why;
        clearInterval(this.#heartbeat);
        clearTimeout(this.#awayRetry);
        for (const open of this.#open.values()) {
          clearTimeout(open.timer);
          open.reject(why);
        }
        this.#open.clear();
        this.#unsent.clear();
        this.#finish(why);
      }
      /** Checks whether the connection still works, without waiting for the next heartbeat. */
      check() {
        this.#ping(CHECK_DEADLINE_MS);
      }
      #takeStamp(stamp) {
        if (stamp <= this.#stamp) return;
        this.#stamp = stamp;
        const error = hlcMillis(stamp) - Date.now();
        this.#clockError = Math.abs(error) > CLOCK_ERROR_MS ? error : 0;
      }
      #beat(every) {
        if (this.alive) this.#heartbeat = setInterval(() => this.#ping(PONG_DEADLINE_MS), every);
      }
      #ping(deadlineMs) {
        this.request({ case: "ping", value: { $typeName: "folkmoot.v1.Ping" } }, "pong", deadlineMs).then(
          (pong) => this.#takeStamp(pong.stamp),
          (error) => this.end(disconnected(asError(error).message))
        );
      }
      #inOrder(step) {
        if (this.#waiting === void 0) step();
        else this.#waiting.push(step);
      }
      #receive(data) {
        if (this.#dead !== void 0) return;
        let frame;
        try {
          if (!isArrayBuffer(data)) throw new TypeError("it sent a message that is not binary");
          frame = fromBinary(ServerFrameSchema, new Uint8Array(data));
        } catch (error) {
          return this.end(protocolError(asError(error).message));
        }
        if (frame.body.case === "deflated") void this.#inflate(frame.body.value);
        else this.#handle(frame);
      }
      async #inflate(deflated) {
        const waiting = this.#waiting = [];
        try {
          const frame = fromBinary(ServerFrameSchema, await inflate(deflated));
          if (this.alive) this.#handle(frame);
        } catch (error) {
          this.end(protocolError(asError(error).message));
        }
        this.#waiting = void 0;
        for (const step of waiting) this.#inOrder(step);
      }
      #handle(frame) {
        const body = frame.body;
        if (frame.id === 0n) return this.#push(body);
        const open = this.#open.get(frame.id);
        if (open === void 0) return;
        this.#forget(frame.id);
        clearTimeout(open.timer);
        if (body.case === "error") open.reject(FolkmootError.fromWire(body.value));
        else if (open.expect === void 0) open.resolve(body);
        else if (isReply2(body.case, open.expect)) open.resolve(body.value);
        else open.reject(protocolError(`it answered with ${body.case ?? "nothing"} instead of ${open.expect}`));
      }
      #push(body) {
        switch (body.case) {
          case void 0:
            return;
          // a newer server can send more kinds
          case "closing":
            this.others = body.value.edges?.edges ?? [];
            this.#closing = new FolkmootError(
              body.value.code,
              FolkmootError.of(body.value.code).name,
              body.value.reason || "the edge is closing",
              FolkmootError.of(body.value.code).temporary,
              Number(body.value.retryAfterMs)
            );
            return;
          case "error":
            return this.end(FolkmootError.fromWire(body.value));
          default:
            this.#hooks.push(body);
        }
      }
    };
  }
});

// node_modules/@noble/hashes/hmac.js
var _HMAC, hmac;
var init_hmac = __esm({
  "node_modules/@noble/hashes/hmac.js"() {
    init_utils();
    _HMAC = class {
      oHash;
      iHash;
      blockLen;
      outputLen;
      canXOF = false;
      finished = false;
      destroyed = false;
      constructor(hash, key) {
        ahash(hash);
        abytes(key, void 0, "key");
        this.iHash = hash.create();
        if (typeof this.iHash.update !== "function")
          throw new Error("expected Hash instance");
        this.blockLen = this.iHash.blockLen;
        this.outputLen = this.iHash.outputLen;
        const blockLen = this.blockLen;
        const pad = new Uint8Array(blockLen);
        pad.set(key.length > blockLen ? hash.create().update(key).digest() : key);
        for (let i = 0; i < pad.length; i++)
          pad[i] ^= 54;
        this.iHash.update(pad);
        this.oHash = hash.create();
        for (let i = 0; i < pad.length; i++)
          pad[i] ^= 54 ^ 92;
        this.oHash.update(pad);
        clean(pad);
      }
      update(buf) {
        aexists(this);
        this.iHash.update(buf);
        return this;
      }
      digestInto(out) {
        aexists(this);
        aoutput(out, this);
        this.finished = true;
        const buf = out.subarray(0, this.outputLen);
        this.iHash.digestInto(buf);
        this.oHash.update(buf);
        this.oHash.digestInto(buf);
        this.destroy();
      }
      digest() {
        const out = new Uint8Array(this.oHash.outputLen);
        this.digestInto(out);
        return out;
      }
      _cloneInto(to) {
        to ||= Object.create(Object.getPrototypeOf(this), {});
        const { oHash, iHash, finished, destroyed, blockLen, outputLen, canXOF } = this;
        to = to;
        to.finished = finished;
        to.destroyed = destroyed;
        to.blockLen = blockLen;
        to.outputLen = outputLen;
        to.canXOF = canXOF;
        to.oHash = oHash._cloneInto(to.oHash);
        to.iHash = iHash._cloneInto(to.iHash);
        return to;
      }
      clone() {
        return this._cloneInto();
      }
      destroy() {
        this.destroyed = true;
        this.oHash.destroy();
        this.iHash.destroy();
      }
    };
    hmac = /* @__PURE__ */ (() => {
      const hmac_ = ((hash, key, message) => new _HMAC(hash, key).update(message).digest());
      hmac_.create = (hash, key) => new _HMAC(hash, key);
      return hmac_;
    })();
  }
});

// node_modules/@noble/hashes/hkdf.js
function expand(hash, prk, info, length = 32, _recycled) {
  ahash(hash);
  anumber(length, "length");
  abytes(prk, void 0, "prk");
  const olen = hash.outputLen;
  if (prk.length < olen)
    throw new Error('"prk" must be at least HashLen octets');
  if (length > 255 * olen)
    throw new Error("Length must be <= 255*HashLen");
  const blocks = Math.ceil(length / olen);
  if (info === void 0)
    info = EMPTY_BUFFER;
  else
    abytes(info, void 0, "info");
  if (!blocks) {
    if (_recycled)
      clean(prk);
    return new Uint8Array();
  }
  const okm = _recycled && blocks === 1 ? prk : new Uint8Array(blocks * olen);
  const { iHash, oHash } = hmac.create(hash, prk);
  const T = _recycled ? prk : new Uint8Array(olen);
  const worker = blocks > 1 ? _recycled?.iHash || hash.create() : void 0;
  for (let counter = 0; counter < blocks - 1; counter++) {
    HKDF_COUNTER[0] = counter + 1;
    const iWork = iHash._cloneInto(worker);
    if (counter)
      iWork.update(T);
    iWork.update(info).update(HKDF_COUNTER).digestInto(T);
    oHash._cloneInto(worker).update(T).digestInto(T);
    okm.set(T, olen * counter);
  }
  HKDF_COUNTER[0] = blocks;
  if (blocks > 1)
    iHash.update(T);
  iHash.update(info).update(HKDF_COUNTER).digestInto(T);
  oHash.update(T).digestInto(T);
  okm.set(T, olen * (blocks - 1));
  iHash.destroy();
  oHash.destroy();
  worker?.destroy();
  if (T !== okm)
    clean(T);
  clean(HKDF_COUNTER);
  if (length === okm.length)
    return okm;
  const res = okm.slice(0, length);
  clean(okm);
  return res;
}
var HKDF_COUNTER, EMPTY_BUFFER, hkdf;
var init_hkdf = __esm({
  "node_modules/@noble/hashes/hkdf.js"() {
    init_hmac();
    init_utils();
    HKDF_COUNTER = /* @__PURE__ */ Uint8Array.of(0);
    EMPTY_BUFFER = /* @__PURE__ */ Uint8Array.of();
    hkdf = (hash, ikm, salt, info, length) => {
      ahash(hash);
      if (salt === void 0)
        salt = new Uint8Array(hash.outputLen);
      const HMAC = hmac.create(hash, salt).update(ikm);
      return expand(hash, HMAC.digest(), info, length, HMAC);
    };
  }
});

// node_modules/@noble/hashes/sha2.js
var SHA256_K, SHA256_W, SHA2_32B, _SHA256, sha256;
var init_sha2 = __esm({
  "node_modules/@noble/hashes/sha2.js"() {
    init_md();
    init_utils();
    SHA256_K = /* @__PURE__ */ Uint32Array.from([
      1116352408,
      1899447441,
      3049323471,
      3921009573,
      961987163,
      1508970993,
      2453635748,
      2870763221,
      3624381080,
      310598401,
      607225278,
      1426881987,
      1925078388,
      2162078206,
      2614888103,
      3248222580,
      3835390401,
      4022224774,
      264347078,
      604807628,
      770255983,
      1249150122,
      1555081692,
      1996064986,
      2554220882,
      2821834349,
      2952996808,
      3210313671,
      3336571891,
      3584528711,
      113926993,
      338241895,
      666307205,
      773529912,
      1294757372,
      1396182291,
      1695183700,
      1986661051,
      2177026350,
      2456956037,
      2730485921,
      2820302411,
      3259730800,
      3345764771,
      3516065817,
      3600352804,
      4094571909,
      275423344,
      430227734,
      506948616,
      659060556,
      883997877,
      958139571,
      1322822218,
      1537002063,
      1747873779,
      1955562222,
      2024104815,
      2227730452,
      2361852424,
      2428436474,
      2756734187,
      3204031479,
      3329325298
    ]);
    SHA256_W = /* @__PURE__ */ new Uint32Array(64);
    SHA2_32B = class extends HashMD {
      // We cannot use array here since array allows indexing by variable
      // which means optimizer/compiler cannot use registers.
      // Numeric initializers matter: starting the fields as `undefined` changes
      // V8's field representation and makes sha256 3x slower (measured).
      A = 0;
      B = 0;
      C = 0;
      D = 0;
      E = 0;
      F = 0;
      G = 0;
      H = 0;
      constructor(outputLen, IV3) {
        super(64, outputLen, 8, false);
        this.A = IV3[0] | 0;
        this.B = IV3[1] | 0;
        this.C = IV3[2] | 0;
        this.D = IV3[3] | 0;
        this.E = IV3[4] | 0;
        this.F = IV3[5] | 0;
        this.G = IV3[6] | 0;
        this.H = IV3[7] | 0;
      }
      get() {
        const { A, B, C, D, E, F, G, H } = this;
        return [A, B, C, D, E, F, G, H];
      }
      // prettier-ignore
      set(A, B, C, D, E, F, G, H) {
        this.A = A | 0;
        this.B = B | 0;
        this.C = C | 0;
        this.D = D | 0;
        this.E = E | 0;
        this.F = F | 0;
        this.G = G | 0;
        this.H = H | 0;
      }
      _cloneInto(to) {
        (to ||= new this.constructor()).set(...this.get());
        return this._cloneIntoMeta(to);
      }
      process(view, offset) {
        for (let i = 0; i < 16; i++, offset += 4)
          SHA256_W[i] = view.getUint32(offset, false);
        for (let i = 16; i < 64; i++) {
          const W15 = SHA256_W[i - 15];
          const W22 = SHA256_W[i - 2];
          const s0 = rotr(W15, 7) ^ rotr(W15, 18) ^ W15 >>> 3;
          const s1 = rotr(W22, 17) ^ rotr(W22, 19) ^ W22 >>> 10;
          SHA256_W[i] = s1 + SHA256_W[i - 7] + s0 + SHA256_W[i - 16] | 0;
        }
        let { A, B, C, D, E, F, G, H } = this;
        for (let i = 0; i < 64; i++) {
          const sigma1 = rotr(E, 6) ^ rotr(E, 11) ^ rotr(E, 25);
          const T1 = H + sigma1 + Chi(E, F, G) + SHA256_K[i] + SHA256_W[i] | 0;
          const sigma0 = rotr(A, 2) ^ rotr(A, 13) ^ rotr(A, 22);
          const T2 = sigma0 + Maj(A, B, C) | 0;
          H = G;
          G = F;
          F = E;
          E = D + T1 | 0;
          D = C;
          C = B;
          B = A;
          A = T1 + T2 | 0;
        }
        A = A + this.A | 0;
        B = B + this.B | 0;
        C = C + this.C | 0;
        D = D + this.D | 0;
        E = E + this.E | 0;
        F = F + this.F | 0;
        G = G + this.G | 0;
        H = H + this.H | 0;
        this.set(A, B, C, D, E, F, G, H);
      }
      roundClean() {
        clean(SHA256_W);
      }
      destroy() {
        this.destroyed = true;
        this.set(0, 0, 0, 0, 0, 0, 0, 0);
        clean(this.buffer);
      }
    };
    _SHA256 = class extends SHA2_32B {
      constructor() {
        super(32, SHA256_IV);
      }
    };
    sha256 = /* @__PURE__ */ createHasher(
      () => new _SHA256(),
      /* @__PURE__ */ oidNist(1)
    );
  }
});

// src/encryption/host.ts
function needSession({ host }) {
  const session = host.session();
  if (session === void 0) throw disconnected("not connected now");
  return session;
}
async function ask(context, request, expect) {
  return replyOf(await needSession(context).forward(request), expect);
}
function remember2(map, key, value, most) {
  map.delete(key);
  map.set(key, value);
  if (map.size > most) map.delete(map.keys().next().value);
}
var init_host = __esm({
  "src/encryption/host.ts"() {
    "use strict";
    init_errors();
    init_session();
  }
});

// src/encryption/core.ts
function ifRefused(thrown) {
  const error = asError(thrown);
  if (error.temporary || error.name === "closed") throw error;
  return void 0;
}
var PASSING, Core;
var init_core = __esm({
  "src/encryption/core.ts"() {
    "use strict";
    init_errors();
    PASSING = ["refresh_first", "not_ready", "no_keys", "crashed"];
    Core = class {
      #load;
      #port;
      #isClosed = false;
      constructor(load) {
        this.#load = load;
      }
      /** Rejects with the code of the keys as the error's name, or with `not_loaded`. */
      async call(name, input) {
        if (this.#isClosed) throw closedError();
        this.#port ??= this.#load().then((module) => module.startKeys());
        const starting = this.#port;
        let port;
        try {
          port = await starting;
          return await port.call(name, input);
        } catch (error) {
          const [{ code }, { message }] = [error, asError(error)];
          if (port !== void 0 && typeof code === "string") throw encryptionError(code, message, PASSING.includes(code));
          if (this.#isClosed) throw closedError();
          if (this.#port === starting) this.#stop();
          throw encryptionError("not_loaded", `cannot run the encryption: ${message}`, true);
        }
      }
      close() {
        this.#isClosed = true;
        this.#stop();
      }
      #stop() {
        this.#port?.then((port) => port.close()).catch(() => {
        });
        this.#port = void 0;
      }
    };
  }
});

// src/encryption/handover.ts
function linkTag(link2) {
  const text = link2.trim().split(/[#/=]/).at(-1);
  return hex(sha256(new TextEncoder().encode(`folkmoot v1 handover ${text}`)).subarray(0, PLACED_LEN));
}
async function sealHandover({ core }, own, tag, readers) {
  if (readers.length === 0) return new Uint8Array();
  const bytes2 = new Uint8Array(PAIRS * PAIR_LEN);
  for (const [at, { group, user }] of readers.slice(0, PAIRS).entries())
    bytes2.set([...groupIdBytes(group), ...hexToBytes(user)], at * PAIR_LEN);
  return core.call("sealDraft", { own, group: hexToBytes(tag), bytes: bytes2 });
}
async function takeHandover(context, own, tag, sealed) {
  const bytes2 = await context.core.call("openDraft", { own, group: hexToBytes(tag), bytes: sealed }).catch(ifRefused);
  if (bytes2 === void 0) return context.log("the readers from the other device do not open");
  const groups = {};
  for (let at = 0; at + PAIR_LEN <= bytes2.length; at += PAIR_LEN) {
    const pair = bytes2.subarray(at, at + PAIR_LEN);
    if (pair.every((byte) => byte === 0)) break;
    const group = hex(pair.subarray(0, PLACED_LEN));
    groups[group] = [...groups[group] ?? [], hex(pair.subarray(PLACED_LEN))];
  }
  await context.vault.setJson(NAME, groups);
}
async function handedReaders({ vault }, group) {
  return (await vault.getJson(NAME))[hex(groupIdBytes(group))] ?? [];
}
var NAME, PAIR_LEN, PAIRS;
var init_handover = __esm({
  "src/encryption/handover.ts"() {
    "use strict";
    init_sha2();
    init_utils();
    init_ids();
    init_core();
    NAME = "group.handover";
    PAIR_LEN = 2 * PLACED_LEN;
    PAIRS = 768;
  }
});

// src/encryption/timers.ts
var PAUSE_STEP_MS, SLOW_MS, GIVEN_UP_MS, ASK_AGAIN_MIN_MS, ASK_AGAIN_MAX_MS, Timers, askAgainAfter, backOff;
var init_timers = __esm({
  "src/encryption/timers.ts"() {
    "use strict";
    init_backoff();
    init_errors();
    PAUSE_STEP_MS = 500;
    SLOW_MS = 2e3;
    GIVEN_UP_MS = 1e4;
    ASK_AGAIN_MIN_MS = 2e3;
    ASK_AGAIN_MAX_MS = 9e5;
    Timers = class {
      #slowFailures = /* @__PURE__ */ new Map();
      #waiting = /* @__PURE__ */ new Map();
      #failed;
      #isClosed = false;
      constructor(failed) {
        this.#failed = failed;
      }
      /** Runs `work` after `ms`, unless work of this name is due earlier. It repeats it while that can help in this session. */
      run(name, ms, work, failures = 0) {
        const [waiting, at] = [this.#waiting.get(name), performance.now() + ms];
        if (this.#isClosed || waiting !== void 0 && waiting.at <= at) return;
        clearTimeout(waiting?.timer);
        const timer = setTimeout(() => {
          this.#waiting.delete(name);
          work().catch((thrown) => {
            const error = asError(thrown);
            this.#failed(name, error);
            if (!canSucceedLater(error) || error.code === LocalCode.Disconnected) return;
            const pause4 = fullJitter(failures) + Math.min(failures, 120) * PAUSE_STEP_MS;
            this.run(name, Math.max(error.retryAfterMs, pause4), work, failures + 1);
          });
        }, ms);
        this.#waiting.set(name, { timer, at });
      }
      /** After `work` has failed slowly, work of this name fails at once for a while: each message would wait for it again. */
      async unlessSlow(name, work) {
        if (this.#slowFailures.has(name)) throw this.#slowFailures.get(name);
        const start = performance.now();
        try {
          return await work();
        } catch (error) {
          if (performance.now() - start > SLOW_MS && asError(error).code !== LocalCode.Disconnected) {
            this.#slowFailures.set(name, error);
            this.run(`ask for ${name} again`, GIVEN_UP_MS, async () => this.#slowFailures.delete(name));
          }
          throw error;
        }
      }
      close() {
        this.#isClosed = true;
        for (const { timer } of this.#waiting.values()) clearTimeout(timer);
      }
    };
    askAgainAfter = (since = -Infinity) => Math.min(Math.max((performance.now() - since) / 10, ASK_AGAIN_MIN_MS), ASK_AGAIN_MAX_MS);
    backOff = (attempt2) => new Promise((resolve) => setTimeout(resolve, fullJitter(Math.min(attempt2, 3))));
  }
});

// src/encryption/device.ts
var OWN, NOTES, WRITE_TRIES, DEVICES_MOST, USERS_AT_ONCE, noKeys, rowsOf, Device;
var init_device = __esm({
  "src/encryption/device.ts"() {
    "use strict";
    init_esm();
    init_errors();
    init_keys_pb();
    init_ids();
    init_core();
    init_handover();
    init_host();
    init_timers();
    OWN = "device";
    NOTES = "device.notes";
    WRITE_TRIES = 8;
    DEVICES_MOST = 10;
    USERS_AT_ONCE = 200;
    noKeys = () => encryptionError("no_keys", "this device has no keys: set them up, link it, or enter the recovery key", true);
    rowsOf = ({ devices, ownKeys }) => ({ signed: devices?.signed ?? new Uint8Array(), ownKeys });
    Device = class {
      state = "loading";
      problem;
      notes = {};
      /** The `performance.now()` of the link that waits for its approval. */
      linkAskedAt;
      #context;
      #changed;
      /** As last read or written. */
      #own;
      #status;
      #answer;
      #loading;
      #refreshed;
      #isTiedToSession = false;
      /** Since the last Hello, this device has neither read nor written the rows, and has heard of no change. */
      #isWelcomeCurrent = false;
      constructor(context, changed3) {
        this.#context = context;
        this.#changed = changed3;
        const { keys, store } = context.host.options;
        if (keys === void 0) store?.holdSecret(OWN, () => this.#own);
      }
      /** Also without a connection, once the device has had keys. */
      get user() {
        return this.#context.host.session()?.welcome.user ?? userIdBytes(this.notes.user ?? "");
      }
      get generation() {
        return `${this.#status?.generation}`;
      }
      /** The number of the present history key. */
      get history() {
        return this.#status?.history ?? 0;
      }
      get devices() {
        return (this.#status?.devices ?? []).map(({ device: id, name, renewedMs }) => ({
          id,
          name,
          isThis: id === this.#context.host.device(),
          isNew: this.notes.newDevices?.includes(`${id}`) ?? false,
          session: this.#answer?.devices?.devices.find(({ device }) => device === id)?.session || void 0,
          renewedAt: renewedMs
        }));
      }
      /** By the node's list: a device without keys cannot open the signed one. */
      get isFull() {
        const listed = this.#answer?.devices?.devices ?? [];
        return listed.filter(({ device }) => device !== this.#context.host.device()).length >= DEVICES_MOST;
      }
      get about() {
        const { deviceName, client } = this.#context.host.options;
        return {
          name: deviceName ?? client ?? "folkmoot-web",
          session: 0n,
          nowMs: hlcMillis(needSession(this.#context).stamp)
        };
      }
      async storedId() {
        const { device } = await this.#context.vault.getJson(NOTES);
        return device === void 0 ? void 0 : BigInt(device);
      }
      /** Reads the stored keys, once. It needs no connection. */
      load() {
        this.#loading ??= this.#watched(() => this.#context.vault.alone(OWN, () => this.#load())).catch((error) => {
          this.#loading = void 0;
          throw error;
        });
        return this.#loading;
      }
      /** The keys, for a call that does not change them. Rejects with `no_keys` if this device has none. */
      async own() {
        await this.load();
        if (this.state === "loading") await this.refreshOnce();
        if (this.state !== "ready" || this.#own === void 0) throw noKeys();
        return this.#own;
      }
      /** Runs a call that may change the keys, and stores them before it returns. */
      async change(call) {
        const { vault } = this.#context;
        await this.load();
        return vault.alone(OWN, async () => {
          const stored = await vault.get(OWN);
          const result2 = await call(stored ?? this.#own ?? await this.#create());
          if (stored === void 0 || !sameBytes(stored, result2.own)) await vault.set(OWN, result2.own);
          this.#own = result2.own;
          return result2;
        });
      }
      async requestLink() {
        await this.refreshOnce();
        const { value } = await this.change((own) => this.#context.core.call("linkRequest", { own, about: this.about }));
        await this.note(() => ({ linkTag: linkTag(value) }));
        this.linkAskedAt = performance.now();
        this.#changed(this.state);
        return value;
      }
      async note(change) {
        const { vault } = this.#context;
        await vault.alone(NOTES, async () => {
          const stored = await vault.getJson(NOTES);
          const notes = { ...stored, ...change(stored) };
          if (JSON.stringify(notes) !== JSON.stringify(stored)) await vault.setJson(NOTES, notes);
          this.notes = notes;
        });
      }
      /** A Hello asks for the rows. */
      asking() {
        this.#isWelcomeCurrent = true;
      }
      /** Compares the keys with the rows in Welcome. It does so at once, before a tab that shares the session can get newer ones. */
      attach() {
        const session = this.#context.host.session();
        const keys = session?.welcome.keys;
        if (session === void 0 || keys === void 0) return;
        const done2 = this.#withRows(() => this.#readRows(this.#context.host.session() === session ? keys : void 0));
        done2.catch(() => {
        });
        this.#refreshed = { session, done: done2 };
      }
      /** Compares the keys with the node's rows. */
      refresh() {
        return this.#withRows(async () => rowsOf(await this.#readRows()));
      }
      /** The same, unless it was done in this session since the rows last changed. */
      async refreshOnce() {
        const session = needSession(this.#context);
        if (this.#refreshed?.session !== session) this.#refreshed = { session, done: this.refresh() };
        await this.#refreshed.done.catch((error) => {
          this.doubt();
          throw error;
        });
      }
      doubt() {
        this.#refreshed = void 0;
        this.#isWelcomeCurrent = false;
      }
      /** Changes the user's devices. `make` runs again if another device was first. */
      write(make, replacesAll = false) {
        return this.#withRows(async () => {
          const current2 = await this.#readRows().catch((error) => {
            if (!replacesAll || asError(error).name !== "unknown_format") throw error;
            return ask(this.#context, { case: "getOwnKeys", value: create(GetOwnKeysSchema) }, "ownKeys");
          });
          const made = await this.change(async (own) => ({
            own,
            ...await make({ own, rows: rowsOf(current2), about: this.about })
          }));
          await this.#take(await this.#send(made.write, current2, made.handover));
          return made;
        });
      }
      /** Reads the signed devices of users. Rejects unless the node answers for each. */
      async lists(users) {
        const me = needSession(this.#context).welcome.user;
        let missing = users.filter((user) => !sameBytes(user, me));
        const lists = missing.length < users.length ? [{ user: me, signed: (await this.refresh()).signed }] : [];
        while (missing.length > 0) {
          const value = create(GetDevicesSchema, { users: missing.slice(0, USERS_AT_ONCE) });
          const answer = await ask(this.#context, { case: "getDevices", value }, "devices");
          const found = answer.users.filter(({ user }) => missing.some((one) => sameBytes(one, user)));
          if (found.length === 0) throw FolkmootError.of(Code.Unavailable);
          for (const { user, value: value2 } of found) lists.push({ user, signed: value2?.signed ?? new Uint8Array() });
          missing = missing.filter((one) => !found.some(({ user }) => sameBytes(one, user)));
        }
        return lists;
      }
      /** Learns the present keys of a user. Returns whether a conversation can take the user. */
      async meet(user) {
        const [{ signed }] = await this.#context.timers.unlessSlow(userIdText(user), () => this.lists([user]));
        if (sameBytes(user, needSession(this.#context).welcome.user)) return this.state === "ready";
        const seen = await this.change((own) => this.#context.core.call("seeDevices", { own, user, signed })).catch(
          ifRefused
        );
        return seen?.value.hasKeys ?? false;
      }
      async #load() {
        const { vault, core, log } = this.#context;
        const [own, notes] = await Promise.all([vault.get(OWN), vault.getJson(NOTES)]);
        this.notes = notes;
        if (own === void 0) return;
        this.#status = await core.call("status", { own }).catch(ifRefused);
        if (this.#status === void 0) {
          log("the stored keys are damaged");
          await vault.set(`${OWN}.damaged`, own);
          await vault.set(OWN, void 0);
          return;
        }
        this.#own = own;
        const { standing } = this.#status;
        if (standing === "ready" || standing === "ended") this.#show(standing);
      }
      async #create() {
        const { core, host, vault } = this.#context;
        const { user } = needSession(this.#context).welcome;
        await vault.deleteConversations();
        await this.note(() => ({ wasReady: false }));
        host.readLists();
        return core.call("newDevice", { user, device: host.device() });
      }
      /** One at a time: an older answer after a newer one would look like a restored backup. */
      #withRows(work) {
        return this.#context.vault.alone("rows", async () => {
          for (let attempt2 = 0; attempt2 < WRITE_TRIES; attempt2++) {
            try {
              return await work();
            } catch (error) {
              if (asError(error).code !== Code.Conflict) throw error;
            } finally {
              this.#isWelcomeCurrent = false;
            }
            await backOff(attempt2);
          }
          throw FolkmootError.of(Code.Busy);
        });
      }
      #readRows(fromWelcome) {
        return this.#watched(async () => {
          await this.#checkOwner();
          let answer = this.#isWelcomeCurrent ? fromWelcome : void 0;
          answer ??= await ask(this.#context, { case: "getOwnKeys", value: create(GetOwnKeysSchema) }, "ownKeys");
          const repair = await this.#take(answer);
          if (repair !== void 0) {
            answer = await this.#send(repair, answer);
            await this.#take(answer);
          }
          return this.#tieToSession(answer);
        });
      }
      /** The user may have signed in again since the last run. */
      async #tieToSession(answer) {
        if (this.#isTiedToSession || this.state !== "ready" || this.#context.host.options.visit) return answer;
        this.#isTiedToSession = true;
        const { devices, ownKeys } = answer;
        const value = create(SetDevicesSchema, { replaces: devices?.change, devices, ownKeys });
        const tied = await ask(this.#context, { case: "setDevices", value }, "ownKeys").catch(() => answer);
        this.#answer = sameBytes(rowsOf(tied).signed, rowsOf(answer).signed) && sameBytes(tied.ownKeys, ownKeys) ? tied : answer;
        return this.#answer;
      }
      #checkOwner() {
        const owner = {
          user: userIdText(needSession(this.#context).welcome.user),
          device: `${this.#context.host.device()}`
        };
        return this.note(({ user = owner.user, device = owner.device }) => {
          if (user === owner.user && device === owner.device) return owner;
          throw encryptionError("wrong_store", "these keys belong to another user or device: use another place for each");
        });
      }
      async #send(write, current2, handover) {
        const { rows, identityKey, history, devices: ids } = write;
        const devices = {
          signed: rows.signed,
          identityKey,
          history: BigInt(history),
          devices: ids.map((device) => ({
            device,
            keyPackage: handover !== void 0 && device === handover.device ? handover.sealed : new Uint8Array()
          }))
        };
        const value = create(SetDevicesSchema, { replaces: current2.devices?.change, devices, ownKeys: rows.ownKeys });
        for (let attempt2 = 1; ; attempt2++) {
          try {
            return await ask(this.#context, { case: "setDevices", value }, "ownKeys");
          } catch (error) {
            if (asError(error).code !== Code.Unavailable || attempt2 === WRITE_TRIES) throw error;
          }
          await backOff(attempt2);
        }
      }
      /** Returns what the node's rows lack. */
      async #take(answer) {
        const { core, vault } = this.#context;
        const { own, value } = await this.change(async (own2) => {
          const refresh = (rows) => core.call("refresh", { own: own2, rows, about: this.about });
          const result2 = await refresh(rowsOf(answer)).catch(async (error) => {
            if (asError(error).name !== "invalid") throw error;
            const { standing: standing2 } = await core.call("status", { own: own2 });
            if (standing2 !== "ready") return { own: own2, value: { standing: standing2, write: void 0, newDevices: [] } };
            if (rowsOf(answer).signed[0] !== own2[0]) {
              throw encryptionError(
                "unknown_format",
                "the user's keys are damaged, or of a newer version: update the app, or make new keys"
              );
            }
            return refresh({ signed: new Uint8Array(), ownKeys: new Uint8Array() });
          });
          const added = result2.value.newDevices.map(String);
          const isListed = (id) => answer.devices?.devices.some(({ device }) => `${device}` === id) ?? true;
          await this.note(({ newDevices = [], wasReady = false }) => ({
            wasReady: wasReady || result2.value.standing === "ready",
            newDevices: [.../* @__PURE__ */ new Set([...newDevices.filter(isListed), ...added])]
          }));
          return result2;
        });
        if (value.standing === "ready") await this.#takeHandover(own, answer);
        this.#answer = answer;
        this.#status = await core.call("status", { own });
        const standing = value.standing === "noKeys" && rowsOf(answer).signed.length > 0 ? "locked" : value.standing;
        const hadKeys = this.#markKeys(standing);
        const whyLocked = this.notes.wasReady ? "ended" : hadKeys ? "forgotten" : "locked";
        this.#show(standing === "noKeys" ? "none" : standing === "locked" ? whyLocked : standing);
        if (standing === "ended") {
          await vault.deleteConversations();
          await vault.set(`${OWN}.damaged`, void 0);
        }
        return value.write;
      }
      /** Before this device opens a message, and before its first write of the rows, which drops the handover. */
      async #takeHandover(own, { devices }) {
        const tag = this.notes.linkTag;
        if (tag === void 0) return;
        const sealed = devices?.devices.find(({ device }) => device === this.#context.host.device())?.keyPackage;
        if (sealed !== void 0 && sealed.length > 0) await takeHandover(this.#context, own, tag, sealed);
        await this.note(() => ({ linkTag: void 0 }));
      }
      /** Notes outside of the database that this device has keys. Returns whether it has had some. */
      #markKeys(standing) {
        const { host } = this.#context;
        const name = `folkmoot keys ${this.notes.user}`;
        try {
          if (standing !== "locked") host.platform.values?.setItem(name, standing);
          if (host.platform.values?.getItem(name) === "ready") return true;
        } catch {
        }
        return this.#answer?.devices?.devices.some(({ device }) => device === host.device()) ?? false;
      }
      #show(state) {
        const before = this.state;
        this.state = state;
        this.problem = void 0;
        if (state === "ready") this.linkAskedAt = void 0;
        if (state !== before) this.#context.log(`this device is ${state}`);
        this.#changed(before);
      }
      async #watched(work) {
        try {
          return await work();
        } catch (thrown) {
          const error = asError(thrown);
          if (error.code !== LocalCode.Disconnected && error.code !== Code.Conflict) {
            this.problem = error;
            this.#changed(this.state);
          }
          throw error;
        }
      }
    };
  }
});

// src/encryption/entries.ts
function boundOf(group, sender, device, of) {
  const { clientMsgId, kind, mentions, mentionsAll, files } = of;
  const seqs2 = { target: Number(of.target), thread: Number(of.thread), replyTo: Number(of.replyTo) };
  return { group, sender, device, clientMsgId, kind, mentions, mentionsAll, files, ...seqs2 };
}
async function fetchEntries(context, group, seqs2) {
  const all = { entries: [], changes: [] };
  const missing = new Set(seqs2);
  while (missing.size > 0) {
    const value = create(GetMessagesSchema, {
      group: groupIdBytes(group),
      seqs: [...missing].slice(0, MESSAGES_AT_ONCE)
    });
    const { entries, changes } = await ask(context, { case: "getMessages", value }, "messages");
    const found = entries.filter((entry) => missing.delete(headerOf(entry).seq));
    if (found.length === 0) for (const seq of value.seqs) missing.delete(seq);
    all.entries.push(...found);
    all.changes.push(...changes);
  }
  return all;
}
var WRITTEN, headerOf, changesKeys, isFromReader;
var init_entries = __esm({
  "src/encryption/entries.ts"() {
    "use strict";
    init_esm();
    init_client_pb();
    init_entry_pb();
    init_ids();
    init_limits();
    init_opened();
    init_host();
    WRITTEN = /* @__PURE__ */ new Set([1 /* MESSAGE */, 2 /* ACTION */, 13 /* EDIT */]);
    headerOf = (entry) => fromBinary(EntryHeaderSchema, entry.header);
    changesKeys = (entry) => !openings.has(entry) && [3 /* JOIN */, 4 /* LEAVE */, 10 /* BAN */, 20 /* REKEY */].includes(headerOf(entry).kind);
    isFromReader = ({ signer }) => signer !== void 0 && signer !== "non_reader";
  }
});

// src/group_lists.ts
async function allPages(read2) {
  const pages = [];
  while (pages.length < LIST_PAGES) {
    const page = await read2(pages.at(-1)?.next ?? new Uint8Array());
    pages.push(page);
    if (page.next.length === 0) return pages;
  }
  throw protocolError(`the list of groups has more than ${LIST_PAGES} pages`);
}
async function readUnread(server) {
  const pages = await allPages((page) => server.request({ case: "getUnread", value: create(GetUnreadSchema, { page }) }, "unread"));
  return create(UnreadSchema, { groups: pages.flatMap(({ groups }) => groups), unknown: pages.flatMap(({ unknown }) => unknown) });
}
async function readUnreadCounts(server) {
  const { groups, unknown } = await readUnread(server);
  return { groups: groups.map(countsOf2), unknown: unknown.map(groupIdText) };
}
async function readGroups(server) {
  const pages = await allPages((page) => server.request({ case: "listGroups", value: create(ListGroupsSchema, { page }) }, "groups"));
  return pages.flatMap(({ groups }) => groups).map((summary) => ({ ...countsOf2(summary), name: summary.name }));
}
var countsOf2;
var init_group_lists = __esm({
  "src/group_lists.ts"() {
    "use strict";
    init_esm();
    init_errors();
    init_client_pb();
    init_ids();
    init_limits();
    countsOf2 = ({ group, unread, mentions, atAll }) => ({ group: groupIdText(group), unread: Number(unread), mentions: Number(mentions), atAll: Number(atAll) });
  }
});

// src/platform/browser.ts
async function packageSocket() {
  try {
    const { WebSocket } = await import("ws");
    return WebSocket;
  } catch {
    const help = 'install the package "ws", or pass a WebSocket class as the option `WebSocket`';
    throw new FolkmootError(LocalCode.Closed, "no_websocket", `this platform has no WebSocket: ${help}`, false);
  }
}
function onReturn(check) {
  const platform = globalThis;
  const page = platform.document;
  const ended = new AbortController();
  const { signal } = ended;
  page?.addEventListener?.("visibilitychange", () => page.visibilityState === "visible" && check(), { signal });
  platform.addEventListener?.("online", check, { signal });
  return () => ended.abort();
}
function onAway(report) {
  const page = globalThis.document;
  if (page?.addEventListener === void 0) return () => {
  };
  let lastInput = Date.now();
  let lastPointer = "";
  const check = () => report(page.visibilityState === "hidden" || Math.abs(Date.now() - lastInput) >= AWAY_MS);
  const noteInput = (event) => {
    if (event.type === "pointermove") {
      const pointer = `${event.screenX} ${event.screenY}`;
      if (pointer === lastPointer) return;
      lastPointer = pointer;
    }
    lastInput = Date.now();
    check();
  };
  const names = [...INPUT_EVENTS, "visibilitychange"];
  for (const name of names) page.addEventListener(name, noteInput, { capture: true, passive: true });
  const leave = () => report(true);
  page.defaultView?.addEventListener("pagehide", leave);
  const timer = setInterval(check, AWAY_CHECK_MS);
  check();
  return () => {
    clearInterval(timer);
    page.defaultView?.removeEventListener("pagehide", leave);
    for (const name of names) page.removeEventListener(name, noteInput, { capture: true });
  };
}
function onFreeze(freeze, resume) {
  const page = globalThis.document;
  const ended = new AbortController();
  page?.addEventListener?.("freeze", freeze, { signal: ended.signal });
  page?.addEventListener?.("resume", resume, { signal: ended.signal });
  return () => ended.abort();
}
function locks() {
  return globalThis.navigator?.locks;
}
function liveAs(name) {
  let release = () => {
  };
  const released = new Promise((resolve) => release = resolve);
  locks()?.request(name, () => released).catch(() => {
  });
  return release;
}
async function livingTabs() {
  const state = await locks()?.query();
  return (state?.held ?? []).map((lock) => lock.name ?? "");
}
var browserPlatform, INPUT_EVENTS;
var init_browser = __esm({
  "src/platform/browser.ts"() {
    "use strict";
    init_errors();
    init_limits();
    browserPlatform = {
      carriers: ["websocket", "webtransport", "http"],
      get values() {
        return globalThis.localStorage;
      },
      // Node has a WebSocket from version 22 on.
      webSocket: async () => globalThis.WebSocket ?? packageSocket(),
      fillRandom(bytes2) {
        if (!("crypto" in globalThis)) throw new TypeError("this platform has no random numbers: pass `platform`, see `nativePlatform`");
        crypto.getRandomValues(bytes2);
      },
      // A hidden page keeps its session.
      watch(listener) {
        const ends = [onAway((isAway) => listener.away(isAway)), onReturn(() => listener.check())];
        return () => ends.forEach((end2) => end2());
      }
    };
    INPUT_EVENTS = ["pointerdown", "pointermove", "wheel", "keydown", "input", "click"];
  }
});

// src/platform/node_files.ts
function nodeFiles() {
  const { process: process2 } = globalThis;
  return process2?.getBuiltinModule?.("node:fs/promises");
}
var init_node_files = __esm({
  "src/platform/node_files.ts"() {
    "use strict";
  }
});

// src/encryption/vault.ts
function inFolder(folder) {
  const files = () => {
    const module = nodeFiles();
    if (module === void 0) throw new TypeError("a folder as `keys` needs Node: pass a `store`");
    return module;
  };
  const ifMissing = (error) => {
    if (error.code !== "ENOENT") throw error;
  };
  const pathOf = (name) => `${folder}/${name}${FILE_ENDING}`;
  return {
    get: (name) => files().readFile(pathOf(name)).then((bytes2) => new Uint8Array(bytes2), ifMissing),
    async set(name, value) {
      if (value === void 0) return files().rm(pathOf(name), { force: true });
      await files().mkdir(folder, { recursive: true, mode: 448 });
      await files().writeFile(pathOf(`${name}.new`), value, { flush: true, mode: 384 });
      await files().rename(pathOf(`${name}.new`), pathOf(name));
    },
    async names() {
      const names = await files().readdir(folder).catch(ifMissing) ?? [];
      return names.filter((name) => name.endsWith(FILE_ENDING)).map((name) => name.slice(0, -FILE_ENDING.length));
    }
  };
}
var LOCK_WAIT_MS, FILE_ENDING, inStore, nameOf, Vault;
var init_vault = __esm({
  "src/encryption/vault.ts"() {
    "use strict";
    init_errors();
    init_browser();
    init_node_files();
    LOCK_WAIT_MS = 3e4;
    FILE_ENDING = ".key";
    inStore = (store) => ({
      get: (name) => store.secret(name),
      set: (name, value) => store.keepSecret(name, value),
      names: () => store.secretNames()
    });
    nameOf = (group, part) => `group.${group}.${part}`;
    Vault = class {
      #storage;
      #channel;
      /** The last work under each lock in this tab. */
      #queues = /* @__PURE__ */ new Map();
      #isClosed = false;
      /** The options have one of the two. */
      constructor({ keys, store }) {
        this.#storage = typeof keys === "string" ? inFolder(keys) : keys ?? inStore(store);
        this.#channel = store?.channel;
      }
      get(name) {
        return this.#use((storage) => storage.get(name));
      }
      async set(name, value) {
        await this.#use((storage) => storage.set(name, value));
      }
      /** For values that the client can do without: a damaged one counts as missing. */
      async getJson(name) {
        const text = new TextDecoder().decode(await this.get(name));
        try {
          return { ...JSON.parse(text) };
        } catch {
          return {};
        }
      }
      setJson(name, value) {
        return this.set(name, new TextEncoder().encode(JSON.stringify(value)));
      }
      /** The conversations that have notes. */
      async groups() {
        const names = [...await this.#use((storage) => storage.names())];
        return names.flatMap((name) => /^group\.(\w+)\.notes$/.exec(name)?.[1] ?? []);
      }
      async deleteConversations() {
        const names = [...await this.#use((storage) => storage.names())];
        for (const name of names) if (name.startsWith("group.")) await this.set(name, void 0);
      }
      /** Runs `work` while no other work of this name runs, in any tab. */
      alone(name, work) {
        const done2 = (this.#queues.get(name) ?? Promise.resolve()).then(() => this.#amongTabs(name, work));
        const forget = () => this.#queues.get(name) === last && this.#queues.delete(name);
        const last = done2.then(forget, forget);
        this.#queues.set(name, last);
        return done2;
      }
      /** The next client may already use the same storage. */
      close() {
        this.#isClosed = true;
      }
      async #amongTabs(name, work) {
        const manager = this.#channel === void 0 ? void 0 : locks();
        if (manager === void 0) return work();
        let done2;
        const run = () => {
          done2 ??= work();
          return done2;
        };
        for (const options of [{ signal: AbortSignal.timeout(LOCK_WAIT_MS) }, { steal: true }]) {
          if (done2 === void 0) await manager.request(`${this.#channel} keys ${name}`, options, run).catch(() => {
          });
        }
        return run();
      }
      async #use(work) {
        if (this.#isClosed) throw closedError();
        try {
          return await work(this.#storage);
        } catch (error) {
          throw encryptionError("key_storage", `cannot read or store the keys: ${asError(error).message}`, true);
        }
      }
    };
  }
});

// src/encryption/keyring.ts
function keyCheck(key) {
  const hash = sha256.create().update(new TextEncoder().encode("folkmoot v1 key check")).update(key).digest();
  return BigInt(`0x${hex(hash.subarray(0, 8))}`);
}
async function readCopies(context, group, from, to) {
  const copies = [];
  for (let at = BigInt(from); at <= to; ) {
    const value = create(GetKeyCopiesSchema, { group: groupIdBytes(group), from: at, to: BigInt(to) });
    const page = await ask(context, { case: "getKeyCopies", value }, "keyCopies");
    copies.push(...page.copies);
    if (page.next <= at) break;
    at = page.next;
  }
  return copies;
}
var KEYS_OF_GROUP, GROUPS_IN_MEMORY, COPIES_PAGE, Keyring;
var init_keyring = __esm({
  "src/encryption/keyring.ts"() {
    "use strict";
    init_esm();
    init_sha2();
    init_utils();
    init_keys_pb();
    init_ids();
    init_core();
    init_host();
    init_vault();
    KEYS_OF_GROUP = 1e3;
    GROUPS_IN_MEMORY = 200;
    COPIES_PAGE = 50;
    Keyring = class {
      #context;
      #device;
      #sawSpentKey;
      /** In hexadecimal, by group and number. */
      #groups = /* @__PURE__ */ new Map();
      /** Calls `sawSpentKey` for a copy that an ended device could open too. */
      constructor(context, device, sawSpentKey) {
        this.#sawSpentKey = sawSpentKey;
        this.#context = context;
        this.#device = device;
      }
      /** `isDoubted`: it asks the node even for those that it has. After a restored backup, a number can have another key. */
      async find(group, numbers, isDoubted2) {
        const known = await this.#keysOf(group);
        const found = /* @__PURE__ */ new Map();
        for (const number of isDoubted2 ? [] : numbers) {
          const key = known.get(number);
          if (key !== void 0) found.set(number, hexToBytes(key));
        }
        const missing = [...new Set(numbers)].filter((number) => !found.has(number)).sort((a, b) => a - b);
        let isRefreshed = false;
        try {
          for (const from of missing) {
            if (found.has(from)) continue;
            const wanted = missing.filter((number) => number >= from && number < from + COPIES_PAGE);
            const copies = await this.#context.timers.unlessSlow(
              group,
              () => readCopies(this.#context, group, from, Math.max(...wanted))
            );
            for (const number of wanted) {
              const copy = copies.find((one) => Number(one.number) === number);
              let key = copy && await this.#open(group, copy);
              if (copy !== void 0 && key === "before_keys" && !isRefreshed) {
                await this.#device.refresh();
                isRefreshed = true;
                key = await this.#open(group, copy);
              }
              if (key === "before_keys" && [...known.keys()].some((earlier) => earlier < number)) key = "bad_key";
              found.set(number, key ?? "before_keys");
            }
          }
        } catch {
          for (const number of missing) if (!found.has(number)) found.set(number, "key_pending");
        }
        if (missing.length > 0) await this.keep(group, found);
        return found;
      }
      /** Takes a copy that has come with a push, if this device lacks its key. */
      async take(group, copy) {
        const number = Number(copy.number);
        if (!(await this.#keysOf(group)).has(number)) await this.keep(group, [[number, await this.#open(group, copy)]]);
      }
      /** Returns whether one of them is new. */
      async keep(group, keys) {
        const known = await this.#keysOf(group);
        let isNew = false;
        for (const [number, key] of keys) {
          if (typeof key === "string" || known.get(number) === hex(key)) continue;
          remember2(known, number, hex(key), KEYS_OF_GROUP);
          isNew = true;
        }
        if (!isNew) return false;
        const { vault } = this.#context;
        const name = nameOf(group, "keys");
        const store = async () => {
          const all = new Map([...await this.#stored(group), ...known]);
          if (this.#device.state === "ready") await vault.setJson(name, Object.fromEntries([...all].slice(-KEYS_OF_GROUP)));
        };
        vault.alone(name, store).catch(() => {
        });
        return true;
      }
      forget() {
        this.#groups.clear();
      }
      #keysOf(group) {
        const keys = this.#groups.get(group) ?? this.#stored(group).catch(() => /* @__PURE__ */ new Map());
        remember2(this.#groups, group, keys, GROUPS_IN_MEMORY);
        return keys;
      }
      async #stored(group) {
        const stored = Object.entries(await this.#context.vault.getJson(nameOf(group, "keys")));
        return new Map(stored.flatMap(([number, key = ""]) => /^[0-9a-f]{64}$/.test(key) ? [[Number(number), key]] : []));
      }
      async #open(group, { number, copy, check, history }) {
        const { core } = this.#context;
        const input = { group: groupIdBytes(group), number: Number(number), copy };
        const key = await core.call("openCopy", { ...input, own: await this.#device.own() }).catch(ifRefused);
        if (key === void 0) return "before_keys";
        if (history < this.#device.history) this.#sawSpentKey(group);
        return keyCheck(key) === check ? key : "bad_key";
      }
    };
  }
});

// src/encryption/tree_update.ts
async function readNotes({ vault }, group) {
  const stored = await vault.getJson(nameOf(group, "notes"));
  const lists = { waiting: [], unconfirmed: [], readers: [], knownReaders: [], changes: [] };
  return { access: "waiting", ...lists, lastLeave: 0, number: -1, ...stored };
}
function isChatOf(group, one, other) {
  const [first, second] = hex(one) <= hex(other) ? [one, other] : [other, one];
  const hasher = blake3.create({ context: new TextEncoder().encode("folkmoot v1 direct group") });
  return sameBytes(group.subarray(5), hasher.update(first).update(second).digest().subarray(0, 11));
}
var STEPS_MAX, CONFLICTS_MAX, CHANGES_MAX, KNOWN_READERS_MAX, NONE, TreeUpdate;
var init_tree_update = __esm({
  "src/encryption/tree_update.ts"() {
    "use strict";
    init_esm();
    init_blake3();
    init_errors();
    init_client_pb();
    init_keys_pb();
    init_group_lists();
    init_ids();
    init_core();
    init_entries();
    init_host();
    init_keyring();
    init_timers();
    init_vault();
    STEPS_MAX = 100;
    CONFLICTS_MAX = 12;
    CHANGES_MAX = 200;
    KNOWN_READERS_MAX = 2e3;
    NONE = new Uint8Array();
    TreeUpdate = class {
      /** The keys that it has learned, by number. */
      keys = /* @__PURE__ */ new Map();
      /** Of the users to let in. */
      withoutKeys = /* @__PURE__ */ new Set();
      /** The home has said something that forbids writing on with the old key. */
      isKeyOld = false;
      #context;
      #device;
      #chosen;
      #group;
      #id;
      #foundOldKey;
      #notes;
      #conversation = NONE;
      #storedNumber = 0;
      #hasTree = false;
      #home = create(GroupKeysValueSchema);
      #tree;
      #copy = NONE;
      #members = [];
      #lists = /* @__PURE__ */ new Map();
      #followed = /* @__PURE__ */ new Set();
      #skipLog = false;
      #conflicts = 0;
      /** Calls `foundOldKey` when it sets `isKeyOld`. */
      constructor(context, device, chosen, group, notes, foundOldKey) {
        this.#foundOldKey = foundOldKey;
        this.#context = context;
        this.#device = device;
        this.#chosen = chosen;
        this.#group = group;
        this.#id = groupIdBytes(group);
        this.#notes = notes;
      }
      async run({ letIn = [], choices = [], without = [], restart = false }, lastLeave) {
        await this.#load();
        await this.#readHome();
        await this.#dropLostChanges();
        let restarts = restart;
        for (let steps = 0; steps < STEPS_MAX && this.#conflicts < CONFLICTS_MAX; steps++) {
          const chosen = await this.#chosen.remaining(this.#group, choices, this.#home);
          const wanted = [.../* @__PURE__ */ new Set([...letIn, ...chosen])];
          const removed = without.filter((user) => !wanted.includes(user));
          const members = this.#members.filter((user) => !removed.includes(userIdText(user)));
          const { step } = await this.#next({ members, letIn: wanted.map(userIdBytes), restart: restarts });
          switch (step.kind) {
            case "needRekeys":
              await this.#follow(step.value);
              break;
            case "needTree":
              await this.#chosen.outdate(this.#group, () => true);
              await this.#readHome(true);
              break;
            case "needDevices":
              for (const list of await this.#device.lists(step.value)) this.#lists.set(hex(list.user), list);
              break;
            case "send":
              if (await this.#race(this.#send(step.value))) restarts = false;
              break;
            case "waiting":
              if (!this.#hasLeaves()) return this.#end({ access: "waiting" });
              await this.#race(this.#giveUpLeaves());
              break;
            case "confirm":
              return this.#end({ access: "unconfirmed", unconfirmed: step.value.map(userIdText) });
            case "stuck":
            case "alone":
              return this.#end({ access: step.kind });
            case "ready":
              return this.#end({ access: "ready", lastLeave });
          }
        }
        throw encryptionError("keys_busy", "the keys of this conversation keep changing: try again", true);
      }
      async #load() {
        const { core, vault, log } = this.#context;
        const stored = await vault.get(nameOf(this.#group, "state"));
        const described = stored && await core.call("describe", { conversation: stored }).catch(ifRefused);
        if (stored !== void 0 && !described) log("the stored state is damaged", this.#group);
        if (described) await this.#noteReaders(described.knownReaders);
        this.#storedNumber = described?.number ?? 0;
        this.#hasTree = this.#storedNumber > 0;
        this.#conversation = stored && described ? stored : await core.call("newConversation", { group: this.#id });
      }
      /** After a restored backup, lines behind the last rekey would name readers who are none. A warning stays. */
      #dropLostChanges() {
        const holders = this.#home.holders.map(({ user }) => userIdText(user));
        const changes = this.#notes.changes.filter(
          ({ kind, user, behind }) => behind <= this.#home.seq || kind === "intruder" || holders.includes(user)
        );
        return this.#note({ changes });
      }
      /** Only once: a call answers the news with another update, which would leave no pause between failures. */
      #forbidKey() {
        if (this.isKeyOld) return;
        this.isKeyOld = true;
        this.#foundOldKey();
      }
      async #readHome(withTree = false) {
        const value = create(GetGroupKeysSchema, { group: this.#id, withTree });
        const answer = await ask(this.#context, { case: "getGroupKeys", value }, "groupKeys");
        if (answer.value?.change !== this.#home.change) this.#lists.clear();
        this.#home = answer.value ?? create(GroupKeysValueSchema);
        this.#tree = answer.tree;
        if (this.#home.leaving.length > 0 || this.#home.oldest > this.#storedNumber) this.#forbidKey();
        const number = Number(this.#home.number);
        const [copies] = await Promise.all([
          number === 0 ? [] : readCopies(this.#context, this.#group, number, number),
          this.#readMembers()
        ]);
        this.#copy = copies[0]?.copy ?? NONE;
        const named = new Set([...this.#members, ...this.#home.leaving].map(hex));
        if (this.#home.holders.every(({ user }) => named.has(hex(user)))) return;
        this.#forbidKey();
        if (this.#conflicts >= CONFLICTS_MAX)
          throw encryptionError("keys_busy", "somebody has keys who is not in the list of members", true);
        await backOff(this.#conflicts++);
        await this.#readHome(withTree);
      }
      async #readMembers() {
        const pages = await allPages((page) => {
          const value = create(GetMembersSchema, { group: this.#id, page, limit: 500 });
          return ask(this.#context, { case: "getMembers", value }, "members");
        });
        const listed = pages.flatMap(({ members }) => members).filter(({ value }) => value?.authority?.status === 1 /* MEMBER */);
        const users = [...listed.map(({ user }) => user), ...this.#home.waiting];
        this.#members = [...new Map(users.map((user) => [hex(user), user])).values()];
        const me = needSession(this.#context).welcome.user;
        if (isDirect(this.#group) && !users.every((user) => sameBytes(user, me) || isChatOf(this.#id, me, user))) {
          throw protocolError("it names a third member of a direct chat");
        }
      }
      async #next(wish) {
        const { number, check, holders, leaving, seq } = this.#home;
        const view = {
          ...wish,
          number: Number(number),
          leaves: holders.flatMap(({ user, devices }) => devices.map((device) => ({ user, device }))),
          leaving,
          check,
          copy: this.#copy,
          direct: isDirect(this.#group),
          info: this.#tree?.info ?? NONE,
          tree: this.#tree?.tree ?? NONE,
          lists: [...this.#lists.values()],
          skipLog: this.#skipLog,
          nowMs: hlcMillis(needSession(this.#context).stamp)
        };
        const { conversation, key, value } = await this.#device.change(async (own) => {
          const result2 = await this.#context.core.call("next", { own, conversation: this.#conversation, view });
          await this.#noteChanges(result2.value.changes, seq);
          return result2;
        });
        await this.#store(conversation, key);
        for (const user of value.withoutKeys) this.withoutKeys.add(userIdText(user));
        return value;
      }
      async #follow(after) {
        const range = `${after} ${this.#home.number}`;
        this.#skipLog = this.#followed.has(range);
        if (this.#skipLog) return;
        this.#followed.add(range);
        const copies = await readCopies(this.#context, this.#group, after + 1, Number(this.#home.number));
        const { entries } = await fetchEntries(
          this.#context,
          this.#group,
          copies.map(({ seq }) => seq)
        );
        const rekeys = entries.map((entry) => ({ ...headerOf(entry), body: entry.body })).filter(({ kind }) => kind === 20 /* REKEY */);
        let conversation = this.#conversation;
        for (const { seq, body } of rekeys.sort((a, b) => Number(a.seq - b.seq))) {
          const { number, commit, welcome, restart } = fromBinary(RekeyBodySchema, body);
          const input = {
            own: await this.#device.own(),
            conversation,
            commit: { number: Number(number), commit, welcome, restart }
          };
          const result2 = await this.#context.core.call("follow", input).catch(() => void 0);
          if (result2 === void 0) break;
          conversation = result2.conversation;
          if (result2.key !== void 0) this.keys.set(result2.key.number, result2.key.key);
          await this.#noteChanges(result2.changes, seq);
        }
        await this.#store(conversation, void 0);
      }
      async #send({ info, tree, copies, ...rekey }) {
        const body = { ...rekey, number: BigInt(rekey.number), previousCheck: this.#home.check };
        const clientMsgId = newClientMsgId(needSession(this.#context).stamp);
        const value = create(RekeySchema, {
          group: this.#id,
          clientMsgId,
          body,
          info,
          tree,
          copies: copies.map((copy) => ({ ...copy, history: BigInt(copy.history) }))
        });
        if (rekey.removed.length > 0 || rekey.newHistoryKey) this.#forbidKey();
        await ask(this.#context, { case: "rekey", value }, "sent");
        this.#context.log(
          `made key ${rekey.number}: ${rekey.added.length} devices added, ${rekey.removed.length} removed`,
          this.#group
        );
      }
      #hasLeaves() {
        const me = needSession(this.#context).welcome.user;
        return this.#home.holders.some(({ user }) => sameBytes(user, me)) && !this.#home.leaving.some((user) => sameBytes(user, me));
      }
      /** They are from keys that the user has lost. While they stay, nobody sees that the user waits. */
      async #giveUpLeaves() {
        const value = create(GiveUpLeavesSchema, { group: this.#id, number: this.#home.number });
        await ask(this.#context, { case: "giveUpLeaves", value }, "ok");
      }
      /** Returns false if another change was first. Either way, it reads the home again. */
      async #race(request) {
        const error = await request.then(() => void 0, asError);
        if (error !== void 0 && error.code !== Code.Conflict) throw error;
        if (error !== void 0) await backOff(this.#conflicts++);
        this.#skipLog = false;
        await this.#readHome();
        return error === void 0;
      }
      async #store(conversation, key) {
        await this.#device.own();
        if (!this.#hasTree) await this.#compareFirstTree(conversation);
        if (!sameBytes(conversation, this.#conversation)) {
          await this.#noteReaders((await this.#context.core.call("describe", { conversation })).knownReaders);
          await this.#context.vault.set(nameOf(this.#group, "state"), conversation);
        }
        this.#conversation = conversation;
        if (key !== void 0) this.keys.set(key.number, key.key);
      }
      async #readersOf(conversation) {
        const { readers } = await this.#context.core.call("describe", { conversation });
        return [...new Set(readers.map(({ user }) => userIdText(user)))];
      }
      /** The notes outlast the state. */
      async #noteReaders(knownReaders) {
        const all = /* @__PURE__ */ new Set([...this.#notes.knownReaders, ...knownReaders.map(hex)]);
        await this.#note({ knownReaders: [...all].slice(-KNOWN_READERS_MAX) });
      }
      /** A device that has lost its state has only its notes to tell who is new. */
      async #compareFirstTree(conversation) {
        const [before, readers] = [this.#notes.readers, await this.#readersOf(conversation)];
        this.#hasTree = readers.length > 0;
        const added = before.length === 0 ? [] : readers.filter((user) => !before.includes(user));
        await this.#noteChanges(
          added.map((user) => ({ kind: "joined", user: userIdBytes(user).slice() })),
          this.#home.seq
        );
      }
      /** Before the state is stored, which would not name them again. */
      async #noteChanges(changes, seq) {
        const added = changes.map(({ kind, user }) => ({ kind, user: userIdText(user), behind: Number(seq) }));
        const moved2 = added.filter(({ kind }) => kind === "joined" || kind === "left").map(({ user }) => user);
        if (moved2.length > 0) await this.#chosen.outdate(this.#group, ({ user }) => moved2.includes(user));
        const all = new Map([...this.#notes.changes, ...added].map((change) => [JSON.stringify(change), change]));
        for (const [name, { kind }] of all)
          if (all.size > CHANGES_MAX && (kind === "newDevice" || kind === "left")) all.delete(name);
        await this.#note({ changes: [...all.values()].slice(-CHANGES_MAX) });
      }
      async #note(change) {
        const notes = { ...this.#notes, ...change };
        if (JSON.stringify(notes) !== JSON.stringify(this.#notes))
          await this.#context.vault.setJson(nameOf(this.#group, "notes"), notes);
        this.#notes = notes;
      }
      async #end(result2) {
        const readers = await this.#readersOf(this.#conversation);
        await this.#note({
          number: Number(this.#home.number),
          unconfirmed: [],
          waiting: this.#home.waiting.map(userIdText),
          readers: readers.length > 0 ? readers : this.#notes.readers,
          ...result2
        });
        return this.#notes;
      }
    };
  }
});

// src/encryption/trees.ts
function checkAccess({ access }) {
  if (access === "no_keys") throw noKeys();
  if (access !== "ready") throw encryptionError(access, OBSTACLES[access], true);
}
var LOOK_AFTER_MS, REKEY_WITHIN_MS, LOOK_AT_CLOSED_MS, GROUPS_IN_MEMORY2, CHOSEN_CURRENT_MS, OBSTACLES, isUnreachable, Trees, withoutKeys;
var init_trees = __esm({
  "src/encryption/trees.ts"() {
    "use strict";
    init_esm();
    init_errors();
    init_client_pb();
    init_keys_pb();
    init_ids();
    init_device();
    init_entries();
    init_host();
    init_timers();
    init_tree_update();
    init_vault();
    LOOK_AFTER_MS = 200;
    REKEY_WITHIN_MS = 5e3;
    LOOK_AT_CLOSED_MS = 1e3;
    GROUPS_IN_MEMORY2 = 2e3;
    CHOSEN_CURRENT_MS = 1e4;
    OBSTACLES = {
      waiting: "no member has let this user into the conversation yet",
      unconfirmed: "a member's safety number has changed: compare it, or accept it",
      alone: "the other person has no device with keys",
      stuck: "the keys of this conversation are unusable: an admin has to restart them"
    };
    isUnreachable = ({ code }) => code === Code.Unavailable || code === Code.Deadline;
    Trees = class {
      #context;
      #device;
      #chosen;
      #hooks;
      /** The groups whose changes a session pushes. */
      #active = /* @__PURE__ */ new Map();
      #removed = /* @__PURE__ */ new Map();
      #lastLeaves = /* @__PURE__ */ new Map();
      /** The groups whose key is known to be unfit, until an update has succeeded. */
      #oldKeys = /* @__PURE__ */ new Set();
      /** For groups that are not open: how many entries were no messages at the last bump. */
      #events = /* @__PURE__ */ new Map();
      constructor(context, device, chosen, hooks) {
        this.#context = context;
        this.#device = device;
        this.#chosen = chosen;
        this.#hooks = hooks;
      }
      activated(group, isResumed) {
        if (!isResumed) this.#lastLeaves.delete(group);
        this.#active.set(group, { session: this.#context.host.session(), isCurrent: false });
        this.changed(group);
      }
      deactivated(group) {
        this.#active.delete(group);
      }
      sawLeave(group, seq) {
        if (seq <= (this.#lastLeaves.get(group) ?? 0)) return;
        this.#lastLeaves.set(group, seq);
        readNotes(this.#context, group).then(
          ({ lastLeave }) => seq > lastLeave && this.#hooks.left(group, seq),
          () => this.#hooks.left(group, seq)
        );
      }
      /** The keys or the members of an open group may have changed. */
      changed(group) {
        this.#hooks.changed(group, false);
        const active = this.#active.get(group);
        if (active === void 0) return;
        active.isCurrent = false;
        const { timers: timers2, host } = this.#context;
        const update = async () => this.#active.has(group) && this.update(group);
        timers2.run(`look at ${group}`, LOOK_AFTER_MS, async () => {
          if (!this.#active.has(group)) return;
          const value = create(GetGroupKeysSchema, { group: groupIdBytes(group) });
          const home = await ask(this.#context, { case: "getGroupKeys", value }, "groupKeys");
          const pause4 = home.value?.leaving.length ? (host.options.random ?? Math.random)() * REKEY_WITHIN_MS : 0;
          timers2.run(`update ${group}`, pause4, update);
        });
      }
      /** Finds out who waits in a group that is not open. A further message causes no request. */
      bumped(group, { seq, count }) {
        if (isDirect(group) || this.#events.get(group) === seq - count) return;
        remember2(this.#events, group, seq - count, GROUPS_IN_MEMORY2);
        this.#context.timers.run(`see who waits in ${group}`, LOOK_AT_CLOSED_MS, async () => {
          const status = await this.lastStatus(group);
          if (status.access !== "ready" || this.#active.has(group)) return;
          const value = create(GetGroupKeysSchema, { group: groupIdBytes(group) });
          const home = await ask(this.#context, { case: "getGroupKeys", value }, "groupKeys");
          const waiting = home.value?.waiting.map(userIdText) ?? [];
          if (waiting.join() === status.waiting.join()) this.#hooks.checked(await this.lastStatus(group));
          else await this.update(group);
        });
      }
      /** Also if the group is not open. */
      updateSoon(group) {
        this.#context.timers.run(`renew ${group}`, LOOK_AFTER_MS, () => this.update(group));
      }
      /** This device has removed a member, so the next key is not for them, whatever the node says. */
      removed(group, user) {
        this.#removed.set(group, [...this.#removed.get(group) ?? [], user]);
        this.refused(group);
        this.updateSoon(group);
      }
      allChanged() {
        this.#hooks.changed(void 0, false);
        for (const group of this.#active.keys()) this.changed(group);
      }
      /** The home has refused the key. */
      refused(group) {
        this.#oldKeys.add(group);
        this.#hooks.changed(group, true);
      }
      async lastStatus(group) {
        await this.#device.load();
        return this.#statusOf(group, await readNotes(this.#context, group));
      }
      /** Rejects if a user to let in stays outside. */
      async update(group, wish = {}) {
        await this.#chosen.add(group).catch((error) => this.#context.log(`cannot add members: ${asError(error).name}`, group));
        return this.#context.vault.alone(group, () => this.#update(group, wish));
      }
      async seal(group, header, content, keepMs) {
        await this.#chosen.add(group);
        const { core, vault } = this.#context;
        const seal = async () => {
          const conversation = await vault.get(nameOf(group, "state")) ?? new Uint8Array();
          await this.#device.own();
          return this.#device.change(async (own) => ({
            own,
            ...await core.call("seal", { own, conversation, header, content, keepMs })
          }));
        };
        return vault.alone(group, async () => {
          await this.#beforeWriting(group);
          return seal().catch(async (error) => {
            if (!["not_ready", "damaged"].includes(asError(error).name)) throw error;
            checkAccess(await this.#update(group, {}));
            return seal();
          });
        });
      }
      /** The key with which a message would be sealed now. Only `seal` tells whether the tree has passed all checks. */
      async checkedKey(group) {
        const { core, vault } = this.#context;
        const empty = create(SendSchema, { clientMsgId: new Uint8Array(PLACED_LEN) });
        const header = boundOf(groupIdBytes(group), this.#device.user, 0n, empty);
        const { check } = await this.seal(group, header, new Uint8Array(), 0);
        const conversation = await vault.get(nameOf(group, "state")) ?? new Uint8Array();
        const { key } = await core.call("describe", { conversation });
        if (key?.check !== check) throw encryptionError("keys_busy", "the key has just changed: try again", true);
        return key;
      }
      /** The home would refuse an old key, but only after the message has reached its disk. */
      async #beforeWriting(group) {
        const { access, lastLeave, waiting } = await readNotes(this.#context, group);
        const choices = await this.#chosen.of(group);
        const isUnfit = () => access !== "ready" || choices.some(({ isDue: isDue2 }) => isDue2) || this.#oldKeys.has(group) || (this.#lastLeaves.get(group) ?? 0) > lastLeave;
        const active = this.#active.get(group);
        const mayHaveKeys = choices.some(({ user }) => waiting.includes(user)) && performance.now() > (active?.updatedAt ?? -Infinity) + CHOSEN_CURRENT_MS;
        if (active?.isCurrent && active.session?.alive && !isUnfit() && !mayHaveKeys) return;
        try {
          checkAccess(await this.#update(group, {}));
        } catch (error) {
          if (isUnfit() || !isUnreachable(asError(error))) throw error;
          this.changed(group);
          if (active !== void 0) active.isCurrent = true;
        }
      }
      async #update(group, wish) {
        await this.#device.refreshOnce().catch((error) => {
          if (this.#device.state !== "ready" || !isUnreachable(asError(error))) throw error;
        });
        let notes = await readNotes(this.#context, group);
        const foundOldKey = () => this.#hooks.changed(group, true);
        const update = new TreeUpdate(this.#context, this.#device, this.#chosen, group, notes, foundOldKey);
        const choices = await this.#chosen.of(group);
        if (this.#device.state === "ready") {
          notes = await this.#run(group, update, wish, choices);
          if (notes.access === "ready") await this.#chosen.settle(choices, notes);
        }
        const status = await this.#statusOf(group, notes);
        this.#hooks.checked(status);
        this.#askAgain(status);
        this.#askAboutChosen(status, choices);
        for (const user of wish.letIn ?? []) {
          checkAccess(status);
          if (update.withoutKeys.has(user)) throw withoutKeys(user);
          if (status.waiting.includes(user))
            throw encryptionError("no_room", `the conversation has no room for the devices of ${user}`);
        }
        return status;
      }
      #askAgain({ group, access }) {
        const active = this.#active.get(group);
        if (active === void 0) return;
        active.waitsSince = access === "ready" || access === "no_keys" ? void 0 : active.waitsSince ?? performance.now();
        this.#context.timers.run(`ask about ${group}`, askAgainAfter(active.waitsSince), async () => this.changed(group));
      }
      /** Looks again, ever more rarely, while somebody who was chosen has no keys or is not added yet. */
      #askAboutChosen({ group, access, waiting }, choices) {
        const open = choices.filter(({ user, nick }) => nick !== void 0 || waiting.includes(user));
        if (open.length === 0 || access !== "ready") return;
        const waitedMs = Date.now() - Math.max(...open.map(({ at }) => at));
        const pause4 = askAgainAfter(performance.now() - waitedMs);
        this.#context.timers.run(`ask about the chosen of ${group}`, pause4, () => this.update(group));
      }
      async #run(group, update, wish, choices) {
        const active = this.#active.get(group) ?? { session: void 0, isCurrent: false };
        active.isCurrent = true;
        active.updatedAt = performance.now();
        update.isKeyOld = this.#oldKeys.delete(group);
        try {
          const removed = this.#removed.get(group);
          const added = choices.filter(({ nick }) => nick === void 0);
          const notes = await update.run({ ...wish, choices: added, without: removed }, this.#lastLeaves.get(group) ?? 0);
          if (notes.access === "ready" && this.#removed.get(group) === removed) this.#removed.delete(group);
          return notes;
        } catch (error) {
          active.isCurrent = false;
          if (update.isKeyOld) this.#oldKeys.add(group);
          throw error;
        } finally {
          await this.#hooks.learned(group, update.keys);
        }
      }
      async #statusOf(group, notes) {
        const { access, waiting, unconfirmed, readers, changes } = notes;
        return {
          group,
          access: this.#device.state === "ready" ? access : "no_keys",
          waiting,
          chosen: (await this.#chosen.of(group)).map(({ user }) => user),
          unconfirmed,
          readers,
          changes
        };
      }
    };
    withoutKeys = (user) => encryptionError("without_keys", `${user} has no device with keys: use a normal conversation`);
  }
});

// src/encryption/call_keys.ts
function baseKeyOf(groupKey, group, seq) {
  const call = new DataView(new ArrayBuffer(8));
  call.setBigUint64(0, BigInt(seq));
  const info = concatBytes(utf8ToBytes("folkmoot v1 call"), groupIdBytes(group), new Uint8Array(call.buffer));
  return hkdf(sha256, groupKey, void 0, info, 32);
}
async function updateOrRefuse(trees, group) {
  const status = await trees.update(group);
  try {
    checkAccess(status);
  } catch (error) {
    const { name, message } = asError(error);
    throw encryptionError(name, message, false);
  }
}
var LOOK_MS, REKEY_MS_EACH, WORKER_MS, KeyWatch, CallKeys;
var init_call_keys = __esm({
  "src/encryption/call_keys.ts"() {
    "use strict";
    init_esm();
    init_hkdf();
    init_sha2();
    init_utils();
    init_errors();
    init_keys_pb();
    init_ids();
    init_host();
    init_trees();
    LOOK_MS = 5e3;
    REKEY_MS_EACH = 20;
    WORKER_MS = 2e4;
    KeyWatch = class _KeyWatch {
      static #lastId = 0;
      group;
      isStopped = false;
      #id = ++_KeyWatch.#lastId;
      #context;
      #trees;
      #seq;
      #hooks;
      #key;
      #sends = false;
      /** Counts the news that forbid the key. A key that was fetched before the last one may be the forbidden one. */
      #refusals = 0;
      /** Something may have changed that the home does not show, such as the trust in a contact. */
      #isDoubted = false;
      constructor(context, trees, group, seq, hooks) {
        this.#context = context;
        this.#trees = trees;
        this.group = group;
        this.#seq = seq;
        this.#hooks = hooks;
        this.#run("take", 0, () => this.#take());
        this.look(LOOK_MS);
      }
      /** Asks the home whether there is a newer key. */
      look(afterMs = 0) {
        this.#run("check", afterMs, async () => {
          this.look(LOOK_MS);
          const value = create(GetGroupKeysSchema, { group: groupIdBytes(this.group) });
          const { value: home } = await ask(this.#context, { case: "getGroupKeys", value }, "groupKeys");
          if (home === void 0) return;
          const [number, isLeaving] = [this.#key?.number ?? 0, home.leaving.length > 0];
          if (isLeaving || home.oldest > number) this.#refuse();
          if (this.#sends && !this.#isDoubted && home.check === this.#key?.check) return;
          const most = isLeaving ? REKEY_MS_EACH * home.holders.length : 0;
          this.#run("take", (this.#context.host.options.random ?? Math.random)() * most, () => this.#take());
        });
      }
      /** `isUnfit`: this device knows that nobody may use the key any more, whatever the home says. */
      changed(isUnfit) {
        this.#isDoubted = true;
        if (isUnfit) this.#refuse();
        this.look();
      }
      /** A leave from before the call is history: the first key was checked after it. */
      left(seq) {
        if (seq > this.#seq) this.changed(true);
      }
      stop() {
        this.isStopped = true;
      }
      #refuse() {
        this.#refusals++;
        this.#sends = false;
        this.#tell();
      }
      async #take() {
        const refusals = this.#refusals;
        this.#isDoubted = false;
        try {
          await updateOrRefuse(this.#trees, this.group);
          this.#key = await this.#trees.checkedKey(this.group);
        } catch (error) {
          this.#isDoubted = true;
          throw error;
        }
        this.#sends = refusals === this.#refusals;
        this.#tell();
      }
      #tell() {
        if (this.#key === void 0 || this.isStopped) return;
        const { number, key } = this.#key;
        this.#hooks.key({ number, baseKey: baseKeyOf(key, this.group, this.#seq), sends: this.#sends });
      }
      #run(what, ms, work) {
        this.#context.timers.run(`${what} the key of call ${this.#id}`, ms, async () => {
          try {
            if (!this.isStopped) await work();
          } catch (thrown) {
            const error = asError(thrown);
            if (canSucceedLater(error)) throw error;
            this.#refuse();
            if (!this.isStopped) this.#hooks.failed(error);
          }
        });
      }
    };
    CallKeys = class {
      #context;
      #trees;
      #watches = [];
      constructor(context, trees) {
        this.#context = context;
        this.#trees = trees;
      }
      /** Rejects unless this device can write in the conversation. */
      check(group) {
        return updateOrRefuse(this.#trees, group);
      }
      /** Resolves when the worker that seals frames listens. */
      async startWorker() {
        const worker = (await this.#context.host.options.encryption?.())?.startSealing?.();
        const hasStarted = await new Promise((resolve) => {
          if (worker === void 0) return resolve(false);
          worker.onmessage = () => resolve(true);
          worker.onerror = () => resolve(false);
          setTimeout(resolve, WORKER_MS, false);
        });
        if (worker !== void 0 && hasStarted) return worker;
        worker?.terminate();
        throw encryptionError("not_loaded", "cannot load call-worker.js", true);
      }
      watch(group, seq, hooks) {
        const watch = new KeyWatch(this.#context, this.#trees, group, seq, hooks);
        this.#watches = [...this.#watches.filter(({ isStopped }) => !isStopped), watch];
        return watch;
      }
      /** The keys or the members of a conversation may have changed; without `group`, those of any. */
      changed(group, isUnfit) {
        for (const watch of this.#watches) if ((group ?? watch.group) === watch.group) watch.changed(isUnfit);
      }
      /** A member has gone with this entry. */
      left(group, seq) {
        for (const watch of this.#watches) if (watch.group === group) watch.left(seq);
      }
    };
  }
});

// src/encryption/readers.ts
async function seenReaders(context) {
  const former = [];
  const present = [];
  for (const group of await context.vault.groups()) {
    if (isDirect(group)) continue;
    const { knownReaders, readers } = await readNotes(context, group);
    const inTree = new Set(readers.map((user) => hex(userIdBytes(user))));
    for (const user of /* @__PURE__ */ new Set([...knownReaders, ...await handedReaders(context, group)]))
      (inTree.has(user) ? present : former).push({ group, user });
  }
  return [...former, ...present];
}
var GROUPS_IN_MEMORY3, PATIENCE_MS, Readers;
var init_readers = __esm({
  "src/encryption/readers.ts"() {
    "use strict";
    init_errors();
    init_ids();
    init_core();
    init_handover();
    init_host();
    init_tree_update();
    GROUPS_IN_MEMORY3 = 200;
    PATIENCE_MS = 2e3;
    Readers = class {
      #context;
      #update;
      #groups = /* @__PURE__ */ new Map();
      #updates = /* @__PURE__ */ new Map();
      constructor(context, update) {
        this.#context = context;
        this.#update = update;
      }
      /** A verdict for each message. It never rejects. */
      async judge(group, messages) {
        const isReader = ({ sender }) => this.#groups.get(group)?.users.has(sender) === true;
        const isDecided = (one) => isReader(one) || one.key <= (this.#groups.get(group)?.checkedTo ?? -1);
        try {
          if (!messages.every(isReader)) await this.#load(group, -1);
          if (!messages.every(isDecided)) {
            await this.#updates.get(group);
            await this.#updateOnce(group);
            await this.#load(group, Math.max(...messages.map(({ key }) => key)));
          }
        } catch {
          return messages.map((one) => isReader(one) ? "reader" : "key_pending");
        }
        return messages.map((one) => isReader(one) ? "reader" : "non_reader");
      }
      forget() {
        this.#groups.clear();
      }
      async #load(group, askedTo) {
        const { knownReaders, number } = await readNotes(this.#context, group);
        const users = /* @__PURE__ */ new Set([...knownReaders, ...await handedReaders(this.#context, group)]);
        const checkedTo = Math.max(number, askedTo, this.#groups.get(group)?.checkedTo ?? -1);
        remember2(this.#groups, group, { users, checkedTo }, GROUPS_IN_MEMORY3);
      }
      /** While a slow update goes on, this rejects at once. */
      #updateOnce(group) {
        const update = this.#updates.get(group) ?? new Promise((resolve, reject) => {
          const slow = () => reject(encryptionError("key_pending", "the readers are not known yet", true));
          const timer = setTimeout(slow, PATIENCE_MS);
          const end2 = () => {
            clearTimeout(timer);
            this.#updates.delete(group);
          };
          this.#update(group).catch(ifRefused).finally(end2).then(resolve, reject);
        });
        this.#updates.set(group, update);
        return update;
      }
    };
  }
});

// src/encryption/api.ts
function encrypted(group) {
  if (!isEncrypted(groupIdBytes(group)))
    throw new FolkmootError(Code.Invalid, "invalid", "this conversation is not encrypted", false);
  return group;
}
var Api;
var init_api = __esm({
  "src/encryption/api.ts"() {
    "use strict";
    init_esm();
    init_wire();
    init_emitter();
    init_entry();
    init_errors();
    init_entry_pb();
    init_keys_pb();
    init_ids();
    init_view();
    init_call_keys();
    init_device();
    init_entries();
    init_handover();
    init_host();
    init_readers();
    init_trees();
    Api = class extends Emitter {
      keyEvents = [];
      calls;
      #context;
      #device;
      #trees;
      #sweep;
      #opener;
      #keyring;
      #chosen;
      constructor(context, device, trees, sweep, opener, keyring, chosen) {
        super();
        this.#context = context;
        this.#device = device;
        this.#trees = trees;
        this.#sweep = sweep;
        this.#opener = opener;
        this.#keyring = keyring;
        this.#chosen = chosen;
        this.calls = new CallKeys(context, trees);
      }
      emit(name, event) {
        super.emit(name, event);
      }
      get state() {
        return this.#device.state;
      }
      get problem() {
        return this.#device.problem;
      }
      get mode() {
        const mode = this.#context.host.session()?.welcome.encryption;
        if (mode === void 0) return void 0;
        return mode === 2 /* OFFER */ ? "offer" : mode === 3 /* DIRECT */ ? "direct" : "off";
      }
      get devices() {
        return this.#device.devices;
      }
      get isFull() {
        return this.#device.isFull;
      }
      get isRecoveryKeyUnsaved() {
        return this.state === "ready" && this.#device.notes.isRecoveryKeyUnsaved === true;
      }
      get unfinished() {
        return this.#sweep.unfinished;
      }
      async refresh() {
        await this.#device.refresh();
        return this.state;
      }
      async setUp() {
        const recoveryKey = await this.drawRecoveryKey();
        await this.#device.write(async (input) => {
          const { own, value } = await this.#context.core.call("createKeys", { ...input, replace: false, recoveryKey });
          await this.#device.note(() => ({ isRecoveryKeyUnsaved: true }));
          return { own, ...value };
        });
        return recoveryKey;
      }
      async drawRecoveryKey() {
        const { core } = this.#context;
        return core.call("drawRecoveryKey", {
          own: await core.call("newDevice", { user: new Uint8Array(16), device: 0n })
        });
      }
      async newKeys(recoveryKey) {
        await this.#device.write(async (input) => {
          const { own, value } = await this.#context.core.call("createKeys", { ...input, replace: true, recoveryKey });
          return { own, ...value };
        }, true);
        await this.#finishKeyChange();
      }
      async newRecoveryKey(recoveryKey) {
        await this.#device.write(async ({ own: before, about }) => {
          const { own, value } = await this.#context.core.call("newRecoveryKey", { own: before, about, recoveryKey });
          return { own, ...value };
        });
        await this.#finishKeyChange();
      }
      /** Last, because until then the call can be repeated with the same recovery key. */
      async #finishKeyChange() {
        await this.markRecoveryKeySaved();
        await this.#device.change(async (own) => ({ own: await this.#context.core.call("finishKeyChange", { own }) }));
      }
      async markRecoveryKeySaved() {
        await this.#device.note(() => ({ isRecoveryKeyUnsaved: false }));
        this.emit("change", void 0);
      }
      async recover(typed) {
        await this.#device.write(async (input) => {
          const { own, value } = await this.#context.core.call("recover", { ...input, typed });
          return { own, write: value };
        });
      }
      requestLink() {
        return this.#device.requestLink();
      }
      async readLink(link2) {
        const { user, name } = await this.#context.core.call("readLink", { link: link2 });
        if (!sameBytes(user, needSession(this.#context).welcome.user))
          throw encryptionError("other_user", "this link is from a device of another user");
        return name;
      }
      async approveLink(link2) {
        const { core } = this.#context;
        const { device } = await core.call("readLink", { link: link2 });
        const readers = await seenReaders(this.#context);
        await this.#device.write(async ({ own, about }) => ({
          write: await core.call("approveLink", { own, link: link2, about }),
          handover: { device, sealed: await sealHandover(this.#context, own, linkTag(link2), readers) }
        }));
        await this.markDevicesSeen([device]);
      }
      async markDevicesSeen(ids) {
        await this.#device.note(({ newDevices = [] }) => ({
          newDevices: newDevices.filter((id) => !ids.includes(BigInt(id)))
        }));
        this.emit("change", void 0);
      }
      async endDevice(device) {
        await this.#device.refresh();
        if (this.isRecoveryKeyUnsaved && this.devices.every(({ id }) => id === device)) {
          throw encryptionError(
            "last_device",
            "all messages would be lost with the last device: save a recovery key first"
          );
        }
        await this.#device.write(async ({ own, about }) => ({
          write: await this.#context.core.call("endDevice", { own, device, about })
        }));
        if (device !== this.#context.host.device()) await this.finishRekeys();
      }
      finishRekeys() {
        return this.#sweep.run();
      }
      async hasKeys(user) {
        await this.#device.refreshOnce();
        return this.#device.meet(userIdBytes(user));
      }
      async safetyNumber(user) {
        if (this.#context.host.session() !== void 0) await this.hasKeys(user);
        const contact = await this.#context.core.call("contact", {
          own: await this.#device.own(),
          user: userIdBytes(user)
        });
        return contact && { digits: contact.safetyNumber, compared: contact.compared, changed: contact.changed };
      }
      async setCompared(user, safetyNumber, compared) {
        const input = { user: userIdBytes(user), safetyNumber, compared };
        await this.#device.change(async (own) => ({ own: await this.#context.core.call("confirm", { ...input, own }) }));
        this.#trees.allChanged();
        this.#sweep.runInBackground();
      }
      async status(group) {
        return this.#context.host.session() === void 0 ? this.lastStatus(group) : this.#trees.update(encrypted(group));
      }
      async lastStatus(group) {
        return this.#trees.lastStatus(encrypted(group));
      }
      async add(group, people) {
        encrypted(group);
        if (this.state !== "ready") throw noKeys();
        try {
          const results = await this.#chosen.add(group, people);
          await this.#trees.update(group);
          return results.filter((result2) => people.some(({ user }) => user === result2.user));
        } catch (error) {
          this.#trees.updateSoon(group);
          throw error;
        }
      }
      async letIn(group, users) {
        const people = users.map((user) => ({ user }));
        await this.#chosen.note(group, await this.#chosen.withJoins(encrypted(group), people));
        const { readers } = await this.#trees.update(group, { letIn: users });
        const outsiders = users.filter((user) => !readers.includes(user));
        if (outsiders.length === 0) return;
        await this.#chosen.forget(group, outsiders);
        throw new FolkmootError(Code.NotFound, "not_found", `${outsiders[0]} is no member`, false);
      }
      async restart(group) {
        checkAccess(await this.#trees.update(encrypted(group), { restart: true }));
      }
      async openNotification(group, { header, body, copy }) {
        try {
          if (copy) await this.#keyring.take(encrypted(group), fromBinary(OwnKeyCopySchema, base64Decode(copy)));
          const sealed = create(SealedEntrySchema, { header: base64Decode(header), body: base64Decode(body) });
          await this.#opener.open(encrypted(group), [sealed]);
          const entry = readEntry(sealed);
          return isFromReader(entry) ? messageOf(entry) : void 0;
        } catch {
          return void 0;
        }
      }
    };
  }
});

// src/encryption/chosen.ts
var NAME2, CHOICES_MAX, KEPT_MS, ADDED_AT_ONCE, RETRY_MAX_MS, FRESH_MS, isAmong, isFresh, joinOf, Chosen;
var init_chosen = __esm({
  "src/encryption/chosen.ts"() {
    "use strict";
    init_esm();
    init_utils();
    init_errors();
    init_client_pb();
    init_entry_pb();
    init_invites_pb();
    init_keys_pb();
    init_ids();
    init_host();
    NAME2 = "group.chosen";
    CHOICES_MAX = 2e3;
    KEPT_MS = 7 * 864e5;
    ADDED_AT_ONCE = 16;
    RETRY_MAX_MS = 6e4;
    FRESH_MS = 3e5;
    isAmong = (choices, { group, user, at }) => choices.some((one) => one.group === group && one.user === user && one.at === at);
    isFresh = ({ isDue: isDue2, at }) => isDue2 && Date.now() - at < FRESH_MS;
    joinOf = (home, id) => home?.joins.find(({ user }) => userIdText(user) === id);
    Chosen = class {
      #context;
      constructor(context) {
        this.#context = context;
      }
      async all() {
        const { choices = [] } = await this.#context.vault.getJson(NAME2);
        return choices.filter(({ at }) => Math.abs(Date.now() - at) < KEPT_MS);
      }
      async of(group) {
        return (await this.all()).filter((one) => one.group === group);
      }
      /** Gives those who wait now their `join`. Without an answer nobody gets one, which lets fewer people in. */
      async withJoins(group, people) {
        const value = create(GetGroupKeysSchema, { group: groupIdBytes(group) });
        const home = await ask(this.#context, { case: "getGroupKeys", value }, "groupKeys").catch(() => void 0);
        return people.map(({ user, nick }) => {
          const join = joinOf(home?.value, user);
          return { user, nick, join: join && Number(join.change) };
        });
      }
      /** Those with a `nick` are also added to the group. */
      async note(group, people) {
        for (const { user } of people) userIdBytes(user);
        const added = new Map(people.map((one) => [one.user, { ...one, group, at: Date.now(), isDue: true }]));
        return this.#change((all) => [
          ...all.filter((one) => one.group !== group || !added.has(one.user)),
          ...added.values()
        ]);
      }
      forget(group, users) {
        return this.#change((all) => all.filter((one) => one.group !== group || !users.includes(one.user)));
      }
      /** Ends the choices that other members have overtaken, or may have: they could have removed these users since. */
      outdate(group, isOvertaken) {
        return this.#change((all) => all.filter((one) => one.group !== group || isFresh(one) || !isOvertaken(one)));
      }
      /** Ends those of these choices that were for another membership. Returns the members whom the others cover. */
      async remaining(group, choices, home) {
        if (choices.length === 0) return [];
        const me = needSession(this.#context).welcome.user;
        const [waiting, leaving] = [home.waiting.map(userIdText), home.leaving.map(userIdText)];
        const reading = home.holders.map(({ user }) => userIdText(user)).filter((user) => !leaving.includes(user));
        const checked = (one) => {
          if (!waiting.includes(one.user)) return one.join === void 0 || reading.includes(one.user) ? [one] : [];
          const join = joinOf(home, one.user);
          if (join === void 0) return one.join === void 0 && isFresh(one) ? [one] : [];
          const isMeant = one.join === void 0 ? sameBytes(join.by, me) : one.join === Number(join.change);
          return isMeant ? [{ ...one, join: Number(join.change) }] : [];
        };
        await this.#change((all) => all.flatMap((one) => isAmong(choices, one) ? checked(one) : [one]));
        const users = (await this.of(group)).filter((one) => isAmong(choices, one)).map(({ user }) => user);
        return users.filter((user) => waiting.includes(user) || reading.includes(user));
      }
      /** After an update that has tried these choices. A choice ends when its user reads, so it never covers later keys. */
      async settle(choices, { readers, waiting }) {
        const tried = choices.filter(({ nick }) => nick === void 0);
        if (tried.length === 0) return;
        const ends = ({ user }) => readers.includes(user) && !waiting.includes(user);
        await this.#change(
          (all) => all.flatMap((one) => !isAmong(tried, one) ? [one] : ends(one) ? [] : [{ ...one, isDue: false }])
        );
      }
      /** Adds these people to the group, and those whom an earlier call has left over. After an error, the rest stays. */
      add(group, people = []) {
        return this.#context.vault.alone(`add to ${group}`, async () => {
          if (people.length > 0) await this.note(group, await this.withJoins(group, people));
          const results = [];
          for (let some2 = await this.#nextToAdd(group); some2.length > 0; some2 = await this.#nextToAdd(group)) {
            const added = await Promise.all(some2.map((one) => this.#addOne(one)));
            const refused = some2.filter((_, at) => added[at]?.error !== void 0);
            const tried = some2;
            await this.#change(
              (all) => all.filter((one) => !isAmong(refused, one)).map((one) => isAmong(tried, one) ? { ...one, nick: void 0 } : one)
            );
            results.push(...added);
          }
          return results;
        });
      }
      /** Stores their client message ids first. */
      async #nextToAdd(group) {
        const some2 = (await this.of(group)).filter(({ nick }) => nick !== void 0).slice(0, ADDED_AT_ONCE);
        if (some2.length === 0) return [];
        const { stamp } = needSession(this.#context);
        const withIds = some2.map((one) => ({ ...one, clientMsgId: one.clientMsgId ?? hex(newClientMsgId(stamp)) }));
        await this.#change((all) => all.map((one) => withIds.find((other) => isAmong([other], one)) ?? one));
        return withIds;
      }
      async #addOne({ group: id, user, nick = "", clientMsgId = "" }) {
        const [group, subject] = [groupIdBytes(id), userIdBytes(user)];
        const refusalOf = (request) => request.then(
          () => void 0,
          (thrown) => {
            const error2 = asError(thrown);
            const isFinal = !canSucceedLater(error2) || error2.code === Code.Muted || error2.retryAfterMs > RETRY_MAX_MS;
            if (!isFinal || error2.code === LocalCode.Closed) throw error2;
            return error2;
          }
        );
        const body = toBinary(JoinBodySchema, create(JoinBodySchema, { nick }));
        const join = create(SendSchema, { group, clientMsgId: hexToBytes(clientMsgId), kind: 3 /* JOIN */, subject, body });
        const refusal = await refusalOf(ask(this.#context, { case: "send", value: join }, "sent"));
        if (refusal?.code !== Code.Forbidden) return { user, isInvited: false, error: refusal };
        const value = create(ChangeInviteSchema, { group, user: subject });
        const error = await refusalOf(ask(this.#context, { case: "changeInvite", value }, "invites"));
        return { user, isInvited: error === void 0, error };
      }
      #change(change) {
        const { vault } = this.#context;
        return vault.alone(NAME2, async () => {
          const before = await this.all();
          const choices = change(before).slice(-CHOICES_MAX);
          if (JSON.stringify(choices) !== JSON.stringify(before)) await vault.setJson(NAME2, { choices });
        });
      }
    };
  }
});

// src/encryption/responses.ts
function isEmoji(text) {
  if (text.trim() === "" || /\p{Cc}|\p{Bidi_Control}/u.test(text) || new TextEncoder().encode(text).length > EMOJI_MAX)
    return false;
  return Intl.Segmenter === void 0 || [...new Intl.Segmenter().segment(text)].length === 1;
}
function sealEmoji(core, { key, message }, text) {
  if (!isEmoji(text)) throw new FolkmootError(Code.Invalid, "invalid", "emoji: must be one emoji or letter", false);
  return core.call("sealReaction", { key, message, text });
}
async function openEmoji(core, known, text) {
  const emoji = known && await core.call("openReaction", { key: known.key, message: known.message, text }).catch(ifRefused);
  return emoji !== void 0 && isEmoji(emoji) ? emoji : "";
}
function optionsIn(content) {
  try {
    return Math.min(fromBinary(ContentSchema, content).poll?.options.length ?? 0, POLL_OPTIONS_MAX);
  } catch {
    return 0;
  }
}
async function pollOrder(core, known) {
  if (known?.content === void 0) return [];
  const { key, message } = known;
  const ranked = Array.from({ length: optionsIn(known.content) }, async (_, option) => {
    return { option, rank: await core.call("sealReaction", { key, message, text: `option ${option}` }) };
  });
  return (await Promise.all(ranked)).sort((a, b) => a.rank < b.rank ? -1 : 1).map(({ option }) => option);
}
async function openReactors(core, known, members) {
  const order = await pollOrder(core, known);
  for (const member of members) {
    member.emoji = (await Promise.all(member.emoji.map((text) => openEmoji(core, known, text)))).filter(Boolean);
    member.choices = member.choices.flatMap((position) => order[position] ?? []).sort((a, b) => a - b);
  }
}
async function openResponses(core, known, { reactions, own }) {
  if (own !== void 0) await openReactors(core, known, [own]);
  if (reactions === void 0) return;
  for (const count of reactions.counts) count.emoji = await openEmoji(core, known, count.emoji);
  reactions.counts = reactions.counts.filter(({ emoji }) => emoji !== "");
  const { poll } = reactions;
  if (poll === void 0) return;
  const order = await pollOrder(core, known);
  poll.votes = order.map((_, option) => poll.votes[order.indexOf(option)] ?? 0n);
}
var EMOJI_MAX;
var init_responses2 = __esm({
  "src/encryption/responses.ts"() {
    "use strict";
    init_esm();
    init_errors();
    init_entry_pb();
    init_limits();
    init_core();
    EMOJI_MAX = 59;
  }
});

// src/encryption/inbound.ts
var LINE_MAX, Inbound;
var init_inbound = __esm({
  "src/encryption/inbound.ts"() {
    "use strict";
    init_wire();
    init_entry();
    init_errors();
    init_ids();
    init_entries();
    init_responses2();
    init_tree_update();
    LINE_MAX = 200;
    Inbound = class {
      /** A draft has come while this device could not open it. */
      lacksDrafts = false;
      #context;
      #device;
      #opener;
      constructor(context, device, opener) {
        this.#context = context;
        this.#device = device;
        this.#opener = opener;
      }
      /** `group` is that of the request or the push, if it is encrypted: a reply could name another one. */
      async open(body, group) {
        if (body.case === "groups") {
          for (const summary of body.value.groups) this.#checkPeer(summary);
          await Promise.all(body.value.groups.map((summary) => this.#openLastLine(summary)));
        }
        if (body.case === "own" || body.case === "ownChanged")
          await Promise.all(body.value.groups.map((state) => this.#openDraft(state)));
        if (body.case === "searchResults") body.value.hits = body.value.hits.filter((hit) => !isEncrypted(hit.group));
        if (group === void 0) return;
        switch (body.case) {
          case "log":
          case "deliver":
          case "tentative":
            await this.#opener.open(group, body.value.entries);
            if (body.case === "tentative")
              body.value.entries = body.value.entries.filter((entry) => isFromReader(readEntry(entry)));
            return;
          case "messages":
            body.value.entries = body.value.entries.filter((entry) => !this.#opener.isExchanged(group, entry));
            return this.#opener.open(group, [...body.value.entries, ...body.value.changes]);
          case "responses":
          case "responsesChanged": {
            const answered = body.value.messages.filter(({ reactions, own }) => reactions ?? own);
            const known = await this.#opener.messages(
              group,
              answered.map(({ seq }) => seq)
            );
            await Promise.all(answered.map((one) => openResponses(this.#context.core, known.get(one.seq), one)));
            return;
          }
          case "settings":
          case "profileChanged":
            Object.assign((body.case === "settings" ? body.value.profile : body.value) ?? {}, {
              topic: "",
              announcement: ""
            });
        }
      }
      /** Else a node could pass off a conversation with its own account as the chat with a compared contact. */
      #checkPeer(summary) {
        if (!isEncrypted(summary.group)) return;
        const isChat = isDirect(groupIdText(summary.group));
        if (isChat && isChatOf(summary.group, this.#device.user, summary.peer)) return;
        summary.peer = new Uint8Array();
        if (isChat) summary.name = "";
      }
      async #openLastLine({ group: id, last }) {
        if (last === void 0 || !isEncrypted(id)) return;
        const group = groupIdText(id);
        last.text = "";
        if (last.recalled || last.eraseAtMs === 1n) return;
        if (last.entry === void 0) {
          const found = await fetchEntries(this.#context, group, [last.seq]).catch(() => void 0);
          [last.entry, last.change] = [found?.entries[0], found?.changes[0]];
        }
        const latest = last.change ?? last.entry;
        if (latest === void 0) return;
        await this.#opener.open(group, [latest]);
        const { text, signer, header } = readEntry(latest);
        if (signer === "current" && sameBytes(header.sender, last.sender))
          last.text = [...text].slice(0, LINE_MAX).join("");
      }
      async #openDraft({ group, value }) {
        if (value === void 0 || !isEncrypted(group)) return;
        value.notices = [];
        if (value.draft === "") return;
        const open = async () => this.#context.core.call("openDraft", { own: await this.#device.own(), group, bytes: base64Decode(value.draft) });
        try {
          value.draft = new TextDecoder().decode(await open().catch(() => this.#device.refreshOnce().then(open)));
        } catch (error) {
          this.lacksDrafts ||= asError(error).temporary;
          value.draft = "";
        }
      }
    };
  }
});

// src/encryption/checked_page.ts
function joined(parts) {
  const all = new Uint8Array(parts.reduce((sum, { length }) => sum + 4 + length, 0));
  const view = new DataView(all.buffer);
  let at = 0;
  for (const part of parts) {
    view.setUint32(at, part.length);
    all.set(part, at + 4);
    at += 4 + part.length;
  }
  return all;
}
function split(all) {
  const [view, parts] = [new DataView(all), []];
  for (let at = 0; at < all.byteLength; at += 4 + view.getUint32(at))
    parts.push(new Uint8Array(all, at + 4, view.getUint32(at)));
  return parts;
}
function encode(results) {
  const numbers = results.map((one) => one && [one.content.length, one.keepMs]);
  const bytes2 = results.map((one) => Uint8Array.from(one ? [...one.key, ...one.proof] : []));
  return joined([new TextEncoder().encode(JSON.stringify(numbers)), ...bytes2]);
}
function decode(record) {
  const [first, ...parts] = split(record);
  const numbers = JSON.parse(new TextDecoder().decode(first));
  return parts.map((part, at) => {
    const [length, keepMs = 0] = numbers[at] ?? [];
    if (length === void 0) return void 0;
    const content = part.subarray(part.length - length);
    return { key: part.slice(0, KEY), proof: part.subarray(KEY), content, keepMs };
  });
}
var IV, KEY, RECORD_MAX, LABEL, CheckedPage;
var init_checked_page = __esm({
  "src/encryption/checked_page.ts"() {
    "use strict";
    init_ids();
    init_vault();
    IV = 12;
    KEY = 32;
    RECORD_MAX = 262144;
    LABEL = "folkmoot v1 checked page";
    CheckedPage = class {
      #vault;
      #name;
      #key;
      /** `own`: the saved device. */
      constructor(vault, own, group, entries) {
        this.#vault = vault;
        this.#name = nameOf(group, "page");
        const page = entries.flatMap(({ header, body, bodyHash: bodyHash2 }) => [header, body, bodyHash2]);
        this.#key = crypto.subtle.digest("SHA-256", joined([new TextEncoder().encode(`${LABEL} ${group}`), own, ...page])).then((hash) => crypto.subtle.importKey("raw", hash, "AES-GCM", false, ["encrypt", "decrypt"]));
      }
      /** Empty if there is no record of this page. */
      async read() {
        try {
          const [key, record] = await Promise.all([this.#key, this.#vault.get(this.#name)]);
          if (record === void 0) return [];
          return decode(await crypto.subtle.decrypt({ name: "AES-GCM", iv: record.slice(0, IV) }, key, record.slice(IV)));
        } catch {
          return [];
        }
      }
      async write(results) {
        if (results.reduce((sum, one) => sum + (one?.proof.length ?? 0), 0) > RECORD_MAX) return;
        const iv = randomBytes(IV);
        const sealed = await crypto.subtle.encrypt({ name: "AES-GCM", iv }, await this.#key, encode(results));
        const record = new Uint8Array(IV + sealed.byteLength);
        record.set(iv);
        record.set(new Uint8Array(sealed), IV);
        await this.#vault.set(this.#name, record);
      }
    };
  }
});

// src/encryption/opener.ts
function sealedOf({ body }, { key, sender, clientMsgId, mentions, target, thread, replyTo }) {
  if ([sender, clientMsgId, ...mentions].some((id) => id.length !== PLACED_LEN)) return void 0;
  if ([key, target, thread, replyTo].some((number) => number > Number.MAX_SAFE_INTEGER)) return void 0;
  try {
    const { salt, box } = fromBinary(EncryptedBodySchema, body);
    return { number: Number(key), check: 0n, salt, sealed: box };
  } catch {
    return void 0;
  }
}
var MESSAGES_IN_MEMORY, SAMPLES, SAMPLED_GROUPS, RETRY_MS, COUNTED, isDoubted, Opener;
var init_opener = __esm({
  "src/encryption/opener.ts"() {
    "use strict";
    init_esm();
    init_errors();
    init_keys_pb();
    init_ids();
    init_limits();
    init_opened();
    init_checked_page();
    init_entries();
    init_host();
    init_tree_update();
    MESSAGES_IN_MEMORY = 5e3;
    SAMPLES = 50;
    SAMPLED_GROUPS = 2e3;
    RETRY_MS = 1e3;
    COUNTED = [
      ["bad_key", 1 /* NO_KEY */],
      ["damaged", 2 /* DAMAGED */],
      ["forged", 3 /* SIGNATURE */]
    ];
    isDoubted = (signer) => signer === "unconfirmed" || signer === "non_reader";
    Opener = class {
      #context;
      #device;
      #keyring;
      #readers;
      #sawLeaves;
      /** By group and seq. */
      #known = /* @__PURE__ */ new Map();
      #counted = /* @__PURE__ */ new Map();
      /** The senders whose devices this run has read. */
      #met = /* @__PURE__ */ new Map();
      #samples = /* @__PURE__ */ new Map();
      constructor(context, device, keyring, readers, sawLeaves) {
        this.#context = context;
        this.#device = device;
        this.#keyring = keyring;
        this.#readers = readers;
        this.#sawLeaves = sawLeaves;
      }
      /** Afterwards `readEntry` has their texts, or the reasons. */
      async open(group, entries) {
        this.#retryClosed(group, await this.#open(group, entries));
      }
      /** The same for the newest page of the store, which it checks only once. */
      async openPage(group, entries) {
        const own = entries.length === 0 ? void 0 : await this.#device.own().catch(() => void 0);
        if (own === void 0) return this.open(group, entries);
        const page = new CheckedPage(this.#context.vault, own, group, entries);
        const before = await page.read();
        const items = await this.#open(group, entries, before);
        this.#retryClosed(group, items);
        const checked = new Map(
          items.map(({ entry, key, opened: opened2 }) => [
            entry,
            key && opened2?.signer === "current" ? { ...opened2, key } : void 0
          ])
        );
        const after = entries.map((entry) => checked.get(entry));
        if (after.some((one, at) => one && !before[at])) page.write(after).catch(() => {
        });
      }
      /** The messages that this device can open, by seq. */
      async messages(group, seqs2) {
        const found = new Map(seqs2.map((seq) => [seq, this.#known.get(`${group} ${seq}`)]));
        const missing = seqs2.filter((seq) => found.get(seq) === void 0);
        await this.open(group, (await fetchEntries(this.#context, group, missing)).entries);
        for (const seq of missing) found.set(seq, this.#known.get(`${group} ${seq}`));
        return found;
      }
      /** Lets the client read a group again if one of its closed or doubted entries has another result now. */
      retry(group, ms = 0) {
        const { timers: timers2, host } = this.#context;
        const reasons = (entries) => entries.map((entry) => openings.get(entry)).map((one) => one?.unreadable?.reason ?? one?.signer);
        timers2.run(`open ${group}`, ms, async () => {
          if (host.session() === void 0) return;
          const entries = [...this.#samples.get(group)?.values() ?? []];
          const before = reasons(entries);
          this.#samples.delete(group);
          await this.#open(group, entries);
          const after = reasons(entries);
          if (after.some((reason, at) => reason !== before[at] && reason !== "key_pending")) host.gotKeys(group, true);
          if (after.includes("key_pending")) throw encryptionError("key_pending", "a key is still missing", true);
        });
      }
      /** Whether this device has opened another message under this seq. */
      isExchanged(group, entry) {
        const { seq, clientMsgId } = headerOf(entry);
        return entry.bodyHash.length === 0 && !sameBytes(this.#known.get(`${group} ${seq}`)?.message ?? clientMsgId, clientMsgId);
      }
      waitsForKey(group) {
        return [...this.#samples.get(group)?.values() ?? []].some(
          (entry) => openings.get(entry)?.unreadable?.next === "wait"
        );
      }
      retryAll() {
        for (const group of this.#samples.keys()) this.retry(group);
      }
      /** Forgets the messages of one group, or of all. */
      forget(group = "") {
        for (const name of this.#known.keys()) if (name.startsWith(group)) this.#known.delete(name);
      }
      #retryClosed(group, items) {
        const canOpen = ({ reason }) => reason === "key_pending" || reason === "no_keys" && this.#device.state === "ready";
        if (items.some((item) => !item.opened && canOpen(item))) this.retry(group, RETRY_MS);
      }
      /** `checked` has the results that are known, by the place of their entry. */
      async #open(group, entries, checked = []) {
        const items = [];
        const leaves = [];
        for (const [at, entry] of entries.entries()) {
          const [header, known] = [headerOf(entry), checked[at]];
          if (known !== void 0) {
            const opened2 = { ...known, signer: "current" };
            items.push({ entry, header, sealed: void 0, key: known.key, opened: opened2, reason: "damaged" });
            continue;
          }
          if (header.kind === 4 /* LEAVE */ || header.kind === 10 /* BAN */) leaves.push(header);
          if (entry.bodyHash.length > 0 || !(WRITTEN.has(header.kind) || header.kind === 6 /* NOTICE */)) continue;
          if (header.kind === 6 /* NOTICE */ || header.cipher !== 1 /* MLS */) {
            openings.set(entry, { isHidden: true });
            continue;
          }
          const sealed = sealedOf(entry, header);
          items.push({ entry, header, sealed, reason: sealed === void 0 ? "damaged" : "key_pending" });
        }
        if (leaves.length > 0) await this.#sawLeaves(group, leaves);
        const wellFormed = items.filter(({ sealed }) => sealed !== void 0);
        try {
          await this.#attempt(group, wellFormed);
          await this.#attempt(
            group,
            items.filter(({ code }) => code === "wrong_key"),
            true
          );
          await this.#attempt(group, await this.#meetSenders(items.filter((item) => this.#hasUnknownSender(item))));
        } catch (error) {
          for (const item of wellFormed) item.reason = asError(error).name === "no_keys" ? "no_keys" : "key_pending";
        }
        await this.#markNonReaders(group, wellFormed);
        for (const item of items) this.#record(group, item);
        this.#count(
          group,
          items.filter(({ opened: opened2 }) => opened2 === void 0)
        );
        return items;
      }
      async #attempt(group, items, isKeyDoubted = false) {
        if (items.length === 0) return;
        await this.#device.own();
        const keys = await this.#keyring.find(
          group,
          items.map(({ header }) => Number(header.key)),
          isKeyDoubted
        );
        const id = groupIdBytes(group);
        const tried = items.flatMap((item) => {
          const { header, sealed } = item;
          const key = keys.get(Number(header.key)) ?? "key_pending";
          if (typeof key === "string") item.reason = key;
          if (typeof key === "string" || sealed === void 0) return [];
          return [{ item, message: { key, sealed, header: boundOf(id, header.sender, header.device, header) } }];
        });
        const messages = tried.map(({ message }) => message);
        const results = await this.#context.core.call("open", { own: await this.#device.own(), messages });
        for (const [at, { item, message }] of tried.entries()) {
          const result2 = this.#mayWrite(group, item.header.sender) ? results[at] : { kind: "failed", value: "forged" };
          item.key = message.key;
          item.opened = result2?.kind === "opened" ? result2.value : void 0;
          item.code = result2?.kind === "failed" ? result2.value : void 0;
          item.reason = item.code === "forged" || item.code === "unknown_signer" ? "forged" : "damaged";
        }
      }
      /** With a forged copy, a node could write into a direct chat from an account of its own. */
      #mayWrite(group, sender) {
        return !isDirect(group) || sameBytes(sender, this.#device.user) || isChatOf(groupIdBytes(group), this.#device.user, sender);
      }
      /** The same for groups, where the sender may also have left before this device came. */
      async #markNonReaders(group, items) {
        const others = items.filter(
          ({ opened: opened2, header }) => opened2 && !isDirect(group) && !sameBytes(header.sender, this.#device.user)
        );
        const written2 = others.map(({ header }) => ({ sender: hex(header.sender), key: Number(header.key) }));
        const verdicts = await this.#readers.judge(group, written2);
        for (const [at, item] of others.entries()) {
          if (verdicts[at] === "reader") continue;
          item.opened = verdicts[at] === "non_reader" && item.opened ? { ...item.opened, signer: "non_reader" } : void 0;
          item.reason = "key_pending";
        }
      }
      #hasUnknownSender({ code, opened: opened2, header }) {
        return code === "unknown_signer" || opened2?.signer === "unconfirmed" && !this.#met.has(hex(header.sender));
      }
      /** Returns the items for whose sender the node has answered. */
      async #meetSenders(items) {
        const senders = new Map(items.map(({ header }) => [hex(header.sender), header.sender]));
        await Promise.all([...senders].map(([name, user]) => this.#device.meet(user).catch(() => senders.delete(name))));
        for (const name of senders.keys()) remember2(this.#met, name, true, MESSAGES_IN_MEMORY);
        for (const item of items) item.reason = "key_pending";
        return items.filter(({ header }) => senders.has(hex(header.sender)));
      }
      #record(group, { entry, header, opened: opened2, key, reason }) {
        if (opened2 !== void 0 && key !== void 0) {
          const { content, signer, proof, keepMs } = opened2;
          openings.set(entry, { header, content, signer, proof, keepMs });
          this.#know(`${group} ${header.seq}`, {
            key,
            message: header.clientMsgId.slice(),
            content: header.holds & HOLDS_POLL ? content : void 0,
            isDoubted: isDoubted(signer),
            isContested: false
          });
          if (!isDoubted(signer)) return;
        } else {
          openings.set(entry, { unreadable: unreadable(reason) });
          if (reason === "damaged" || reason === "forged") return;
        }
        const samples = this.#samples.get(group) ?? /* @__PURE__ */ new Map();
        remember2(samples, `${header.key} ${hex(header.sender)}`, entry, SAMPLES);
        remember2(this.#samples, group, samples, SAMPLED_GROUPS);
      }
      /** No signature covers the seq, so a later entry must not take the place of the shown one. */
      #know(name, next) {
        const first = this.#known.get(name) ?? next;
        const isSame = !first.isContested && sameBytes(first.message, next.message) && sameBytes(first.key, next.key);
        remember2(this.#known, name, isSame ? next : { ...first, isContested: true }, MESSAGES_IN_MEMORY);
      }
      /** Tells the node's metric of the messages that this device should have read. */
      #count(group, closed) {
        for (const [name, reason] of COUNTED) {
          const fresh = closed.filter((item) => item.reason === name && !this.#counted.has(`${group} ${item.header.seq}`));
          if (fresh.length === 0) continue;
          for (const { header } of fresh) remember2(this.#counted, `${group} ${header.seq}`, true, MESSAGES_IN_MEMORY);
          this.#context.log(`${fresh.length} unreadable from entry ${fresh[0]?.header.seq} on: ${name}`, group);
          const value = create(ReportUnreadableSchema, { reason, count: fresh.length });
          ask(this.#context, { case: "reportUnreadable", value }, "ok").catch(() => {
          });
        }
      }
    };
  }
});

// src/encryption/outbound.ts
function trusted(known) {
  if (!known.isDoubted && !known.isContested) return known;
  const why = "nothing proves that a reader wrote this message, so the server might read a reaction or a vote";
  throw new FolkmootError(Code.Forbidden, "forbidden", why, false);
}
function withFilesAndPoll(send2) {
  const { attachments, poll } = fromBinary(ContentSchema, send2.body);
  if (attachments.some(
    ({ key, thumbnail, thumbnailKey }) => key.length === 0 || thumbnail.length > 0 && thumbnailKey.length === 0
  )) {
    throw unavailable("a file that was uploaded without encryption");
  }
  const files = attachments.flatMap(({ object, thumbnail }) => thumbnail.length > 0 ? [object, thumbnail] : [object]);
  if (poll === void 0) return { ...send2, files };
  const { options, several, anonymous, closesAtMs } = poll;
  return { ...send2, files, poll: create(PollRulesSchema, { options: options.length, several, anonymous, closesAtMs }) };
}
async function earlierResult(session, send2, obstacle) {
  if (obstacle.temporary || obstacle.code < Code.NotFound) throw obstacle;
  const body = toBinary(
    EncryptedBodySchema,
    create(EncryptedBodySchema, { salt: new Uint8Array(16), box: new Uint8Array(16) })
  );
  const value = { ...send2, body, cipher: 1 /* MLS */, key: 2n ** 64n - 1n };
  return session.forward({ case: "send", value }).catch(() => Promise.reject(obstacle));
}
var WITHOUT_CONTENT, EVENTS, SEAL_TRIES, unavailable, Outbound;
var init_outbound = __esm({
  "src/encryption/outbound.ts"() {
    "use strict";
    init_esm();
    init_wire();
    init_errors();
    init_client_pb();
    init_entry_pb();
    init_keys_pb();
    init_ids();
    init_limits();
    init_session();
    init_entries();
    init_host();
    init_responses2();
    init_timers();
    init_tree_update();
    init_trees();
    WITHOUT_CONTENT = /* @__PURE__ */ new Set([
      "history",
      "getMessages",
      "getResponses",
      "markRead",
      "markThread",
      "getCursors",
      "getReceipts",
      "getReaders",
      "getMembers",
      "getGroup",
      "getSettings",
      "getProfile",
      "getBan",
      "digestRows",
      "updateSelf",
      "setGroupData",
      "watchPresence",
      "typing",
      "endPoll",
      "previewGroup",
      "joinBy",
      "getInvites",
      "getBots",
      "getNotes",
      "getStickers",
      "getScheduled",
      "getGroupKeys",
      "getKeyCopies",
      "rekey",
      "giveUpLeaves",
      "answerRing",
      "joinCall",
      "leaveCall"
    ]);
    EVENTS = /* @__PURE__ */ new Set([
      3 /* JOIN */,
      4 /* LEAVE */,
      5 /* RENAME */,
      8 /* ROLE */,
      9 /* MUTE */,
      10 /* BAN */,
      11 /* UNBAN */,
      14 /* RECALL */,
      15 /* DISSOLVE */,
      17 /* SLOW */
    ]);
    SEAL_TRIES = 6;
    unavailable = (what) => new FolkmootError(
      Code.Forbidden,
      "forbidden",
      `${what} is not available in an encrypted conversation: the server could read it`,
      false
    );
    Outbound = class {
      #context;
      #device;
      #trees;
      #opener;
      #chosen;
      /** The messages that a cut-off region holds, by client message id. `blocks`: no newer key may overtake it. */
      #accepted = /* @__PURE__ */ new Map();
      constructor(context, device, trees, opener, chosen) {
        this.#context = context;
        this.#device = device;
        this.#trees = trees;
        this.#opener = opener;
        this.#chosen = chosen;
      }
      /** It never changes `request`, which its caller may repeat. */
      async send(session, group, request) {
        const { core } = this.#context;
        const sendWith = (plain, fields) => session.forward({ ...plain, value: { ...plain.value, ...fields } });
        switch (request.case) {
          case "send":
            return WRITTEN.has(request.value.kind) ? this.#sendMessage(session, group, request.value) : this.#sendEvent(session, group, request.value);
          case "startCall":
            return this.#startCall(session, group, request.value);
          case "reactTo":
            return sendWith(request, {
              emoji: await sealEmoji(core, trusted(await this.#message(group, request.value.seq)), request.value.emoji)
            });
          case "voteIn": {
            const order = await pollOrder(core, trusted(await this.#message(group, request.value.seq)));
            const choices = request.value.choices.map((option) => order.indexOf(option)).sort((a, b) => a - b);
            if (choices.includes(-1))
              throw new FolkmootError(Code.Invalid, "invalid", "the poll has no such option", false);
            return sendWith(request, { choices });
          }
          case "getReactors": {
            const { seq, emoji } = request.value;
            const known = await this.#message(group, seq);
            const reply = await sendWith(request, { emoji: emoji && await sealEmoji(core, trusted(known), emoji) });
            await openReactors(core, known, replyOf(reply, "reactors").reactors);
            return reply;
          }
          case "updateOwn": {
            if (!request.value.draft) return session.forward(request);
            await this.#device.refreshOnce();
            const input = {
              own: await this.#device.own(),
              group: request.value.group,
              bytes: new TextEncoder().encode(request.value.draft)
            };
            return sendWith(request, { draft: base64Encode(await core.call("sealDraft", input)) });
          }
          case "changeSettings":
            if (request.value.change?.picture?.key.length) throw unavailable("an encrypted file as the picture");
            if (request.value.change?.topic || request.value.change?.announcement)
              throw unavailable("a topic or an announcement");
            return session.forward(request);
          case "answerApplicant":
            return request.value.add ? this.#add(session, group, request.value.user, request) : session.forward(request);
          case "changeInvite": {
            const { user, secret, withdraw } = request.value;
            if (secret.length > 0 || user.length === 0) return session.forward(request);
            if (withdraw) return this.#chosen.forget(group, [userIdText(user)]).then(() => session.forward(request));
            const reply = await this.#choose(session, group, [{ user: userIdText(user) }], request);
            this.#trees.updateSoon(group);
            return reply;
          }
          case "sendReport":
            return session.forward(request);
          default:
            if (!WITHOUT_CONTENT.has(request.case)) throw unavailable(`the request ${request.case}`);
            return session.forward(request);
        }
      }
      /** Creates a conversation with its first key. */
      async create(session, request) {
        if (request.case !== "createGroup" && request.case !== "openDirect")
          throw unavailable(`the request ${request.case}`);
        const { encryption, user: me } = session.welcome;
        if (encryption === 0 /* UNSPECIFIED */)
          throw encryptionError("not_supported", "not all nodes support encryption yet");
        await this.#device.own();
        const peer = request.case === "openDirect" ? request.value.peer : void 0;
        if (peer !== void 0 && !await this.#device.meet(peer)) throw withoutKeys(userIdText(peer));
        const reply = await session.forward(request);
        const id = replyOf(reply, "groupCreated").group;
        const group = groupIdText(id);
        if (!isEncrypted(id) || isDirect(group) !== (peer !== void 0) || peer !== void 0 && !isChatOf(id, me, peer)) {
          throw protocolError("it made another conversation than the encrypted one");
        }
        await this.#trees.update(group).catch((error) => this.#context.log(`no first key: ${asError(error).name}`, group));
        return reply;
      }
      /** Takes the results of messages that a cut-off region had accepted. */
      settled(group, results) {
        for (const { clientMsgId, error } of results) {
          if (this.#accepted.delete(hex(clientMsgId)) && error !== void 0) this.#trees.refused(group);
        }
      }
      async #message(group, seq) {
        await this.#device.own();
        const known = (await this.#opener.messages(group, [seq])).get(seq);
        if (known === void 0)
          throw FolkmootError.of(this.#opener.waitsForKey(group) ? Code.Unavailable : Code.TargetNotFound);
        return known;
      }
      async #sendEvent(session, group, value) {
        if (!EVENTS.has(value.kind)) throw unavailable("this kind of entry");
        const request = { case: "send", value };
        if (value.kind === 3 /* JOIN */ && value.subject.length > 0) return this.#add(session, group, value.subject, request);
        const isOther = value.subject.length > 0 && !sameBytes(value.subject, session.welcome.user);
        const removes = isOther && (value.kind === 4 /* LEAVE */ || value.kind === 10 /* BAN */);
        if (removes) await this.#chosen.forget(group, [userIdText(value.subject)]);
        const reply = await session.forward(request);
        if (removes) this.#trees.removed(group, userIdText(value.subject));
        return reply;
      }
      async #add(session, group, user, request) {
        await this.#device.own();
        if (!await this.#device.meet(user)) throw withoutKeys(userIdText(user));
        const people = await this.#chosen.withJoins(group, [{ user: userIdText(user) }]);
        const reply = await this.#choose(session, group, people, request);
        const letIn = (await this.#chosen.of(group)).map((one) => one.user).filter((one) => one === userIdText(user));
        await this.#trees.update(group, { letIn });
        return reply;
      }
      /** Notes the choice before its request: a node could hold the answer back until the user has removed that person. */
      async #choose(session, group, people, request) {
        const users = people.map(({ user }) => user);
        await this.#chosen.note(group, people);
        return session.forward(request).catch(async (error) => {
          await this.#chosen.forget(group, users);
          throw error;
        });
      }
      /** The message of a call is signed like any other, together with the users whom the node will let it mention. */
      async #startCall(session, group, start) {
        const users = isDirect(group) ? (await this.#trees.update(group)).readers.map(userIdBytes) : start.ring;
        const ring = users.filter((user) => !sameBytes(user, session.welcome.user));
        const plain = create(SendSchema, {
          group: start.group,
          clientMsgId: start.clientMsgId,
          kind: 1 /* MESSAGE */,
          mentions: ring,
          body: toBinary(ContentSchema, create(ContentSchema, { text: CALL_TEXT }))
        });
        return this.#sendMessage(session, group, plain, ({ body, key, keyCheck: keyCheck2 }) => ({
          case: "startCall",
          value: { ...start, ring, body, key, keyCheck: keyCheck2 }
        }));
      }
      /** The home recognizes a repeated message by its id alone, so each attempt takes the newest key. */
      async #sendMessage(session, group, plain, requestOf = (value) => ({ case: "send", value })) {
        const send2 = withFilesAndPoll(plain);
        const header = boundOf(send2.group, session.welcome.user, this.#context.host.device(), send2);
        const id = hex(send2.clientMsgId);
        for (let attempt2 = 0; ; attempt2++) {
          const result2 = await this.#trees.seal(group, header, send2.body, Number(send2.keepMs)).catch(asError);
          if (result2 instanceof FolkmootError) return earlierResult(session, send2, result2);
          const { number, check, salt, sealed } = result2;
          if (send2.kind !== 13 /* EDIT */ && !this.#accepted.has(id)) this.#keepOrder(group, number);
          const body = toBinary(EncryptedBodySchema, create(EncryptedBodySchema, { salt, box: sealed }));
          const value = { ...send2, body, cipher: 1 /* MLS */, key: BigInt(number), keyCheck: check };
          try {
            const reply = await session.forward(requestOf(value));
            if (replyOf(reply, "sent").accepted)
              remember2(this.#accepted, id, { group, key: number, ...this.#accepted.get(id), blocks: true }, OUTBOX_MAX);
            else this.#accepted.delete(id);
            return reply;
          } catch (error) {
            const { code } = asError(error);
            if (code !== Code.RekeyFirst && code !== Code.OldKey) throw error;
            this.#trees.refused(group);
            if (attempt2 >= SEAL_TRIES) throw error;
            if (attempt2 > 0) await backOff(attempt2);
          }
        }
      }
      /** The home may still refuse accepted messages for their key. After this error, the outbox asks for their results. */
      #keepOrder(group, key) {
        const earlier = [...this.#accepted.values()].filter((one) => one.blocks && one.group === group && one.key !== key);
        for (const one of earlier) one.blocks = false;
        if (earlier.length > 0)
          throw encryptionError("earlier_first", "earlier messages wait for the conversation's home", true);
      }
    };
  }
});

// src/search.ts
function searchForm(text) {
  const bare = text.normalize("NFKD").toLowerCase().replace(OPTIONAL_MARKS, "");
  return bare.replace(SPECIAL_LETTERS, (letter) => PLAIN_LETTERS[letter] ?? letter).normalize("NFC");
}
function contains({ kind, text, attachments, poll, packet }, wanted) {
  if (!WRITTEN2.has(kind)) return false;
  const options = poll?.options.map((option) => typeof option === "string" ? option : option.text) ?? [];
  const parts = [text, ...attachments.map(({ name }) => name), poll?.question ?? "", ...options, packet?.greeting ?? ""];
  return searchForm(parts.join("\n")).includes(wanted);
}
var OPTIONAL_MARKS, PLAIN_LETTERS, SPECIAL_LETTERS, WRITTEN2;
var init_search = __esm({
  "src/search.ts"() {
    "use strict";
    OPTIONAL_MARKS = /[\u0300-\u036f\u0591-\u05bd\u05bf\u05c1\u05c2\u05c7\u064b-\u065f\u0670\u1ab0-\u1aff\u1dc0-\u1dff\ufe00-\ufe0f\ufe20-\ufe2f]/g;
    PLAIN_LETTERS = { ß: "ss", æ: "ae", œ: "oe", ø: "o", ł: "l", đ: "d", ħ: "h", ı: "i", ς: "σ" };
    SPECIAL_LETTERS = new RegExp(`[${Object.keys(PLAIN_LETTERS).join("")}]`, "g");
    WRITTEN2 = /* @__PURE__ */ new Set(["message", "action", "notice", "edit"]);
  }
});

// src/search_pages.ts
var search_pages_exports = {};
__export(search_pages_exports, {
  HOLDS: () => HOLDS,
  holdsIn: () => holdsIn,
  search: () => search
});
function holdsIn({ signer, entry, attachments, text, poll }) {
  if (signer === void 0) return entry.header.holds;
  const others = (/https?:\/\//i.test(text) ? HOLDS.link : 0) | (poll ? HOLDS.poll : 0);
  return attachments.reduce((bits, { type }) => bits | (/^(image|video|audio)\//.test(type) ? HOLDS.media : HOLDS.file), others);
}
function hitsOf({ group, entry, change, similar, words }) {
  const messages = messagesOf({ entries: entry ? [entry] : [], changes: change ? [change] : [] });
  return messages.map((message) => ({ ...message, group: groupIdText(group), similar, words }));
}
async function searchStore(store, query, options, isAnswered) {
  const { group, sender, before = Infinity, after = 0, mentionsMe, limit = 50, page } = options;
  if (store === void 0 || page !== void 0 || mentionsMe === true) return [];
  const holds = holdsOf(options);
  const needsAll = group === void 0 && store.openEntries !== void 0;
  const isEnough = () => options.signal?.aborted === true || isAnswered() && !needsAll;
  if (needsAll) await store.written;
  const found = await store.search(query, { group, limit, isEnough, isAnswered });
  return found.filter((message) => (sender ?? message.sender) === message.sender && message.time < before && message.time > after).filter((message) => holds === 0 || (holdsIn(message) & holds) !== 0).map((message) => ({ ...message, similar: false, words: [searchForm(query).trim()] }));
}
async function searchServer(client, query, options) {
  const { group, sender, before = 0, after = 0, mentionsMe = false, limit = 0, page = "" } = options;
  const value = create(SearchSchema, {
    query,
    limit,
    mentionsMe,
    holds: holdsOf(options),
    beforeMs: BigInt(Math.ceil(before)),
    afterMs: BigInt(Math.floor(after)),
    group: group === void 0 ? new Uint8Array() : groupIdBytes(group),
    sender: sender === void 0 ? new Uint8Array() : userIdBytes(sender),
    page: Uint8Array.from(page.match(/../g) ?? [], (pair) => parseInt(pair, 16)),
    utcOffsetMinutes: -(/* @__PURE__ */ new Date()).getTimezoneOffset()
  });
  return client.request({ case: "search", value }, "searchResults");
}
async function search(client, query, options) {
  let isAnswered = false;
  const [local, answer] = await Promise.all([
    searchStore(client.store, query, options, () => isAnswered).then((hits2) => {
      if (hits2.length > 0) options.onLocal?.(hits2);
      return hits2;
    }),
    options.onDevice === true ? void 0 : searchServer(client, query, options).then((results) => {
      isAnswered = results.incompleteRegions.length === 0;
      return results;
    }, (thrown) => {
      isAnswered = options.page !== void 0 || thrown instanceof TypeError || REFUSALS.includes(asError(thrown).code);
      if (isAnswered) throw thrown;
      return void 0;
    })
  ]);
  if (answer === void 0) return { hits: local, next: void 0, incompleteRegions: [], isLocal: true };
  const found = answer.hits.flatMap(hitsOf);
  const next = answer.next.length === 0 ? void 0 : hex(answer.next);
  const last = found.at(-1);
  const oldest = next === void 0 || last === void 0 || last.similar ? 0 : last.time;
  const isNew = ({ group, seq, time }) => (time > oldest || options.group === void 0 && isEncrypted(group)) && !found.some((hit) => hit.group === group && hit.seq === seq);
  const hits = [...local.filter(isNew), ...found].sort((a, b) => Number(a.similar) - Number(b.similar) || b.time - a.time);
  return { hits, next, incompleteRegions: answer.incompleteRegions, archived: answer.archived, isLocal: false };
}
var HOLDS, REFUSALS, holdsOf;
var init_search_pages = __esm({
  "src/search_pages.ts"() {
    "use strict";
    init_esm();
    init_errors();
    init_search_pb();
    init_ids();
    init_messages();
    init_search();
    HOLDS = { media: 1, file: 2, link: 4, poll: 8 };
    REFUSALS = [Code.Invalid, Code.TooLarge, Code.NotFound, Code.Banned];
    holdsOf = ({ has = [] }) => has.reduce((bits, what) => bits | HOLDS[what], 0);
  }
});

// src/encryption/search.ts
function parse2(search2, me) {
  const words = [];
  const tests = [];
  let { holds, mentionsMe } = search2;
  for (const part of searchForm(search2.query).match(/(?:[^\s"]|"[^"]*")+/g) ?? []) {
    const word = part.replaceAll('"', "");
    const [, filter, value = ""] = /^(from|has|before|after):(.+)$/.exec(word) ?? [];
    const day = Date.parse(`${value}T00:00:00`);
    if (word === "mentions:me") mentionsMe = true;
    else if (filter === "from")
      tests.push(({ nick, sender }) => value === "me" ? sender === me : searchForm(nick).includes(value));
    else if (filter === "has" && Object.hasOwn(HOLDS, value)) holds |= HOLDS[value];
    else if (filter === "before" && day >= 0) tests.push(({ time }) => time < day);
    else if (filter === "after" && day >= 0) tests.push(({ time }) => time >= day + DAY_MS);
    else words.push(word);
  }
  if (holds !== 0) tests.push((message) => (holdsIn(message) & holds) !== 0);
  if (mentionsMe) tests.push(({ mentions }) => mentions.includes(me));
  if (search2.sender.length > 0) tests.push(({ sender }) => sender === userIdText(search2.sender));
  tests.push(({ time }) => time > search2.afterMs && time < (search2.beforeMs || Infinity));
  tests.push(
    (message) => message.signer !== void 0 && !message.recalled && words.every((word) => contains(message, word))
  );
  return { words, matches: (message) => tests.every((test) => test(message)) };
}
async function searchLog(context, opener, search2) {
  const group = groupIdText(search2.group);
  const { words, matches } = parse2(search2, userIdText(needSession(context).welcome.user));
  const limit = Math.min(search2.limit || PAGE_MESSAGES, MESSAGES_AT_ONCE);
  let before = Number(new TextDecoder().decode(search2.page));
  if (!Number.isSafeInteger(before) || before < 0) throw invalid("page: must be `next` of the previous page");
  const hits = [];
  for (let pages = 0; pages < LOG_PAGES && hits.length < limit && before !== 1; pages++) {
    const value = create(HistorySchema, {
      group: search2.group,
      before: BigInt(before),
      limit: LARGE_PAGE,
      backward: true
    });
    const page = await ask(context, { case: "history", value }, "log");
    await opener.open(group, page.entries);
    const entries = page.entries.map(readEntry);
    if (entries.some(({ unreadable: unreadable2 }) => unreadable2 && unreadable2.next !== "ask_sender"))
      throw FolkmootError.of(Code.Unavailable);
    before = entries[0]?.seq ?? 1;
    const candidates = entries.filter((entry) => entry.kind === "edit" || matches(messageOf(entry))).reverse();
    const current2 = await fetchEntries(
      context,
      group,
      candidates.map(({ header }) => header.target || header.seq)
    );
    await opener.open(group, [...current2.entries, ...current2.changes]);
    const originals = new Map(current2.entries.map((entry) => [headerOf(entry).seq, entry]));
    const changes = new Map(current2.changes.map((entry) => [headerOf(entry).target, entry]));
    for (const { seq, header } of candidates) {
      const [entry, change] = [originals, changes].map((bySeq) => bySeq.get(header.target || header.seq));
      const [message] = messagesOf({ entries: entry ? [entry] : [], changes: change ? [change] : [] });
      if (!message || (message.edited ?? message.seq) !== seq || !matches(message) || context.host.hides(group, message.seq))
        continue;
      if (hits.push(create(SearchHitSchema, { group: search2.group, entry, change, words })) < limit) continue;
      before = seq;
      break;
    }
  }
  return create(SearchResultsSchema, { hits, next: new TextEncoder().encode(before > 1 ? `${before}` : "") });
}
var LOG_PAGES, DAY_MS, invalid;
var init_search2 = __esm({
  "src/encryption/search.ts"() {
    "use strict";
    init_esm();
    init_entry();
    init_errors();
    init_client_pb();
    init_search_pb();
    init_ids();
    init_limits();
    init_messages();
    init_search();
    init_search_pages();
    init_view();
    init_entries();
    init_host();
    LOG_PAGES = 4;
    DAY_MS = 864e5;
    invalid = (why) => new FolkmootError(Code.Invalid, "invalid", why, false);
  }
});

// src/encryption/sweep.ts
var OVER, MARKS, NEW_LIST_MS, Sweep;
var init_sweep = __esm({
  "src/encryption/sweep.ts"() {
    "use strict";
    init_esm();
    init_errors();
    init_client_pb();
    init_group_lists();
    init_ids();
    init_moderator_notice();
    init_host();
    init_trees();
    init_vault();
    OVER = [Code.NotFound, Code.Banned, Code.Dissolved];
    MARKS = "group.checked";
    NEW_LIST_MS = 1e3;
    Sweep = class {
      unfinished = [];
      #context;
      #device;
      #trees;
      #chosen;
      #changed;
      #marks = {};
      constructor(context, device, trees, chosen, changed3) {
        this.#context = context;
        this.#device = device;
        this.#trees = trees;
        this.#chosen = chosen;
        this.#changed = changed3;
      }
      runInBackground(afterMs = 0) {
        const { host, timers: timers2 } = this.#context;
        if (host.leads() && !host.options.visit)
          timers2.run("check all conversations", afterMs, async () => this.#device.state === "ready" && this.run());
      }
      /** News in the user's list, or in a conversation that was never checked, may mean that the user was let in. */
      bumped(group) {
        if (isSelfGroup(group) || isEncrypted(group) && !this.#marks[group]?.split(" ")[1])
          this.runInBackground(NEW_LIST_MS);
      }
      /** Rejects with `unfinished` if some conversations are left. */
      run() {
        return this.#context.vault.alone("sweep", async () => {
          await this.#device.refreshOnce();
          for (let generation = ""; generation !== this.#device.generation; ) {
            await this.#device.own();
            generation = this.#device.generation;
            await this.#checkAll(generation);
          }
        });
      }
      async #checkAll(generation) {
        const { vault } = this.#context;
        const [marks, heads] = await Promise.all([vault.getJson(MARKS), this.#latestFirst()]);
        this.#marks = marks;
        const withChosen = new Set((await this.#chosen.all()).map(({ group }) => group));
        const due = [.../* @__PURE__ */ new Set([...heads.keys(), ...Object.keys(marks)])].filter(
          (group) => !heads.get(group) || withChosen.has(group) || marks[group] !== `${generation} ${heads.get(group)}`
        );
        this.#show(due.filter((group) => !marks[group]?.startsWith(`${generation} `)));
        let obstacle = "";
        for (const group of due) {
          const others = this.unfinished.filter((one) => one !== group);
          try {
            const head = await this.#check(group, heads.get(group));
            marks[group] = head === void 0 ? void 0 : `${generation} ${head}`;
            this.#show(others);
          } catch (error) {
            obstacle = asError(error).message;
            this.#show([...others, group]);
          }
        }
        await this.#device.own();
        if (due.length > 0) await vault.setJson(MARKS, marks);
        const left = this.unfinished.length;
        if (left > 0) throw encryptionError("unfinished", `${left} conversations have no new key yet: ${obstacle}`, true);
      }
      /**
       * Returns the head that needs no further check: an empty one while the user waits. Undefined: the user has left the
       * conversation, and its keys are deleted. Its notes stay, to compare the readers.
       */
      async #check(group, head) {
        const isListed = head !== void 0;
        try {
          const status = await this.#trees.update(group);
          if (status.access !== "waiting" && status.access !== "alone") checkAccess(status);
          return status.access === "waiting" ? "" : head ?? "";
        } catch (error) {
          if (!OVER.includes(asError(error).code)) throw error;
        }
        for (const part of isListed ? [] : ["state", "keys", "page"])
          await this.#context.vault.set(nameOf(group, part), void 0);
        return head;
      }
      /** The chain of each head; empty if its home does not answer. */
      async #latestFirst() {
        const pages = await allPages(
          (page) => ask(this.#context, { case: "listGroups", value: create(ListGroupsSchema, { page }) }, "groups")
        );
        const groups = pages.flatMap(({ groups: groups2 }) => groups2).filter(({ group }) => isEncrypted(group)).sort((a, b) => Number((b.head?.hlc ?? 0n) - (a.head?.hlc ?? 0n)));
        return new Map(groups.map(({ group, head }) => [groupIdText(group), head ? hex(head.chain) : ""]));
      }
      #show(unfinished) {
        this.unfinished = unfinished;
        this.#changed();
      }
    };
  }
});

// src/encryption/engine.ts
var engine_exports = {};
__export(engine_exports, {
  Engine: () => Engine
});
function encryptedGroupOf({ value }) {
  const { group } = value;
  return group !== void 0 && isEncrypted(group) ? groupIdText(group) : void 0;
}
var KEY_EVENTS_MAX, CHECK_PAGE_MS, Engine;
var init_engine = __esm({
  "src/encryption/engine.ts"() {
    "use strict";
    init_errors();
    init_ids();
    init_limits();
    init_moderator_notice();
    init_session();
    init_api();
    init_chosen();
    init_core();
    init_device();
    init_entries();
    init_inbound();
    init_keyring();
    init_opener();
    init_outbound();
    init_readers();
    init_search2();
    init_sweep();
    init_timers();
    init_trees();
    init_vault();
    KEY_EVENTS_MAX = 200;
    CHECK_PAGE_MS = 5e3;
    Engine = class {
      encryption;
      #context;
      #device;
      #keyring;
      #readers;
      #opener;
      #trees;
      #sweep;
      #inbound;
      #outbound;
      /** The state and generation for which the open conversations were last looked at. */
      #seen = "";
      constructor(host) {
        if (host.options.encryption === void 0) throw noEncryption();
        const context = {
          host,
          core: new Core(host.options.encryption),
          vault: new Vault(host.options),
          timers: new Timers((name, error) => context.log(`cannot ${name}: ${error.message}`)),
          log: (what, group) => {
            this.encryption.keyEvents = [...this.encryption.keyEvents, { time: Date.now(), group, what }].slice(
              -KEY_EVENTS_MAX
            );
          }
        };
        const device = new Device(context, (before) => this.#deviceChanged(before));
        const chosen = new Chosen(context);
        this.#context = context;
        this.#device = device;
        this.#keyring = new Keyring(context, device, (group) => this.#trees.updateSoon(group));
        this.#readers = new Readers(context, (group) => this.#trees.update(group));
        this.#opener = new Opener(context, device, this.#keyring, this.#readers, async (group, leaves) => {
          for (const { seq } of leaves) this.#trees.sawLeave(group, Number(seq));
          await chosen.outdate(
            group,
            ({ user, at }) => leaves.some(({ subject, hlc: hlc2 }) => hlcMillis(hlc2) > at && sameBytes(subject, userIdBytes(user)))
          ).catch(() => context.log("cannot end the choices of those who have left", group));
        });
        this.#trees = new Trees(context, device, chosen, {
          learned: async (group, keys) => {
            if (await this.#keyring.keep(group, keys)) this.#opener.retry(group);
          },
          checked: (status) => {
            if (["ready", "unconfirmed", "stuck"].includes(status.access)) host.gotKeys(status.group, false);
            this.#opener.retry(status.group);
            this.encryption.emit("status", status);
          },
          changed: (group, isUnfit) => this.encryption.calls.changed(group, isUnfit),
          left: (group, seq) => this.encryption.calls.left(group, seq)
        });
        this.#sweep = new Sweep(context, device, this.#trees, chosen, () => this.encryption.emit("change", void 0));
        this.#inbound = new Inbound(context, device, this.#opener);
        this.#outbound = new Outbound(context, device, this.#trees, this.#opener, chosen);
        this.encryption = new Api(context, device, this.#trees, this.#sweep, this.#opener, this.#keyring, chosen);
        context.timers.run("load the keys", 0, () => device.load());
      }
      storedDevice() {
        return this.#device.storedId();
      }
      askingForKeys() {
        this.#device.asking();
      }
      /** A session has begun. */
      attach() {
        this.#device.attach();
        this.#refreshAfter(0);
        this.#opener.retryAll();
      }
      activated(group, isResumed) {
        if (!isEncrypted(group)) return;
        if (!isResumed) this.#opener.forget(group);
        this.#trees.activated(group, isResumed);
      }
      deactivated(group) {
        this.#trees.deactivated(group);
      }
      /** Takes a push at once, however long those before it take to open. */
      heard(body) {
        if (body.case === "tentative") this.#outbound.settled(groupIdText(body.value.group), body.value.settled);
        if (body.case === "bump") this.#sweep.bumped(groupIdText(body.value.group));
        if (body.case === "bump" && body.value.head !== void 0 && isEncrypted(body.value.group))
          this.#trees.bumped(groupIdText(body.value.group), body.value.head);
        if (body.case !== "keysChanged" && body.case !== "gap" && body.case !== "accessLost") return;
        const group = groupIdText(body.value.group);
        this.#trees.changed(group);
        if (!isSelfGroup(group)) return;
        this.#device.doubt();
        this.#trees.allChanged();
        this.#refreshAfter(0);
      }
      openStored(group, entries, isNewestPage) {
        return isNewestPage ? this.#opener.openPage(group, entries) : this.#opener.open(group, entries);
      }
      openBody(body) {
        return this.#open(body, encryptedGroupOf(body));
      }
      async request(session, request) {
        const group = encryptedGroupOf(request);
        if (group === void 0 && isForEncrypted(request)) return this.#outbound.create(session, request);
        if (group !== void 0 && request.case === "search") {
          return { case: "searchResults", value: await searchLog(this.#context, this.#opener, request.value) };
        }
        const reply = await (group === void 0 ? session.forward(request) : this.#outbound.send(session, group, request));
        await this.#open(reply, group);
        return reply;
      }
      close() {
        const { timers: timers2, core, vault } = this.#context;
        for (const part of [timers2, core, vault]) part.close();
      }
      async #open(body, group) {
        await this.#inbound.open(body, group);
        if (group !== void 0 && body.case === "deliver" && body.value.entries.some(changesKeys))
          this.#trees.changed(group);
        const { store } = this.#context.host.options;
        if (store === void 0 || group === void 0 || body.case !== "deliver" && body.case !== "log") return;
        this.#context.timers.run(`check the page of ${group}`, CHECK_PAGE_MS, async () => {
          await store.written;
          await store.page(group, void 0, FIRST_PAGE);
        });
      }
      /** It goes on by itself, which also renews the key package in a long session. */
      #refreshAfter(ms) {
        this.#context.timers.run("check the devices", ms, async () => {
          if (this.#context.host.session() === void 0) return;
          if (ms > 0) this.#device.doubt();
          try {
            await this.#device.refreshOnce();
            this.#sweep.runInBackground();
          } finally {
            this.#refreshAfter(askAgainAfter(this.#device.linkAskedAt));
          }
        });
      }
      #deviceChanged(before) {
        const { state, generation, problem } = this.#device;
        if (state === "ended") for (const part of [this.#keyring, this.#readers, this.#opener]) part.forget();
        const isUnlocked = before !== "ready" && before !== "loading";
        if (state === "ready" && problem === void 0 && (isUnlocked || this.#inbound.lacksDrafts)) {
          this.#inbound.lacksDrafts = false;
          this.#context.host.readLists();
        }
        if (this.#seen !== `${state} ${generation}`) {
          this.#seen = `${state} ${generation}`;
          this.#opener.retryAll();
          this.#trees.allChanged();
          this.#sweep.runInBackground();
        }
        if (this.#device.linkAskedAt !== void 0) this.#refreshAfter(askAgainAfter(this.#device.linkAskedAt));
        this.encryption.emit("change", void 0);
      }
    };
  }
});

// src/cdn_part.ts
var cdn_part_exports = {};
__export(cdn_part_exports, {
  CDN_PART_MS: () => CDN_PART_MS,
  fetchPart: () => fetchPart
});
async function fetchPart(offer, from, hash, signal) {
  const request = new AbortController();
  const abort = () => request.abort();
  const timer = setTimeout(abort, CDN_PART_MS);
  signal?.addEventListener("abort", abort);
  if (signal?.aborted === true) abort();
  try {
    return await checkedPart(offer, from, hash, request.signal);
  } finally {
    abort();
    clearTimeout(timer);
    signal?.removeEventListener("abort", abort);
  }
}
async function checkedPart(offer, from, hash, signal) {
  const bytes2 = new Uint8Array(Math.min(offer.part, offer.size - from));
  const response = await fetch(offer.url, {
    headers: { range: `bytes=${from}-${from + bytes2.length - 1}` },
    credentials: "omit",
    referrerPolicy: "no-referrer",
    redirect: "error",
    cache: "no-store",
    signal
  });
  if (!response.ok || response.body === null) throw new Error(`the CDN answered with status ${response.status}`);
  const reader = response.body.getReader();
  let length = 0;
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    bytes2.set(chunk.value, length);
    length += chunk.value.length;
  }
  const found = btoa(String.fromCharCode(...new Uint8Array(await crypto.subtle.digest("SHA-256", bytes2))));
  if (found !== `${hash.replace(/-/g, "+").replace(/_/g, "/")}=`) throw new Error("the CDN sent other bytes");
  return new Blob([bytes2]);
}
var CDN_PART_MS;
var init_cdn_part = __esm({
  "src/cdn_part.ts"() {
    "use strict";
    CDN_PART_MS = 1e4;
  }
});

// src/encryption/places.ts
async function read(file) {
  if (file.size > READ_MAX)
    throw new FolkmootError(Code.TooLarge, "too_large", "the file is too large to remove its place", false);
  return new Uint8Array(await file.arrayBuffer());
}
function find2(bytes2, text, from) {
  const [first, second] = [text.charCodeAt(0), text.charCodeAt(1)];
  for (let at = bytes2.indexOf(first, from); at >= 0; at = bytes2.indexOf(first, at + 1)) {
    if (bytes2[at + 1] === second && textAt(bytes2, at, text.length) === text) return at;
  }
  return -1;
}
function eraseGps(tiff) {
  const [view, isLittle] = [viewOf(tiff), tiff[0] === 73];
  const short = (at) => at + 2 <= tiff.length ? view.getUint16(at, isLittle) : 0;
  const long = (at) => at + 4 <= tiff.length ? view.getUint32(at, isLittle) : 0;
  const fieldsAt = (at) => Array.from({ length: Math.min(short(at), 512) }, (_, index) => at + 2 + 12 * index);
  const pointer = fieldsAt(long(4)).find((field) => short(field) === GPS_TAG);
  const directory = pointer === void 0 ? 0 : long(pointer + 8);
  if (directory < 8) return;
  const fields = fieldsAt(directory);
  for (const field of fields) {
    const length = (VALUE_BYTES[short(field + 2)] ?? 0) * long(field + 4);
    if (length > 4 && length <= 1024) tiff.fill(0, long(field + 8), long(field + 8) + length);
  }
  tiff.fill(0, directory, directory + 2 + 12 * fields.length);
}
function cleanPicture(bytes2) {
  for (const mark of ["II*\0", "MM\0*"]) {
    for (let at = find2(bytes2, mark, 0); at >= 0; at = find2(bytes2, mark, at + 1)) {
      const isExif = at === 0 || /exif/i.test(textAt(bytes2, Math.max(0, at - 8), 8)) || ["\b\0\0\0", "\0\0\0\b"].includes(textAt(bytes2, at + 4, 4));
      if (isExif) eraseGps(bytes2.subarray(at));
    }
  }
  for (let at = find2(bytes2, "<rdf:RDF", 0); at >= 0; at = find2(bytes2, "<rdf:RDF", at + 1)) {
    const ends = [find2(bytes2, "</rdf:RDF>", at) + "</rdf:RDF>".length, bytes2.indexOf(255, at), bytes2.indexOf(0, at)];
    bytes2.fill(32, at, Math.min(...ends.filter((end2) => end2 > at)));
  }
  for (let at = find2(bytes2, "moov", 4); at >= 0; at = find2(bytes2, "moov", at + 1)) {
    if (textAt(bytes2, at + 8, 4) === "mvhd") cleanBoxes(bytes2.subarray(at - 4));
  }
  return bytes2;
}
function cleanPng(bytes2) {
  const parts = [bytes2.subarray(0, 8)];
  for (let at = 8; at + 12 <= bytes2.length; ) {
    const end2 = at + 12 + viewOf(bytes2).getUint32(at);
    if (!["eXIf", "tEXt", "iTXt", "zTXt"].includes(textAt(bytes2, at + 4, 4))) parts.push(bytes2.subarray(at, end2));
    at = end2;
  }
  return new Blob(parts);
}
function cleanBoxes(bytes2, depth = 0) {
  for (let at = 0; at + 8 <= bytes2.length; ) {
    const [size, name] = [viewOf(bytes2).getUint32(at) || bytes2.length - at, textAt(bytes2, at + 4, 4)];
    if (size < 8) break;
    if ((name === "moov" || name === "trak") && depth < 2) cleanBoxes(bytes2.subarray(at + 8, at + size), depth + 1);
    if (["udta", "meta", "uuid"].includes(name))
      bytes2.fill(0, at + 8, at + size).set(new TextEncoder().encode("free"), at + 4);
    at += size;
  }
  return bytes2;
}
async function cleanVideo(file) {
  const parts = [];
  let at = 0;
  while (at + 16 <= file.size && parts.length < BOXES_MAX) {
    const head = await read(file.slice(at, at + 16));
    const short = viewOf(head).getUint32(0);
    const size = short === 1 ? Number(viewOf(head).getBigUint64(8)) : short || file.size - at;
    if (size < 8) break;
    const box = file.slice(at, at + size);
    parts.push(["moov", "udta", "meta", "uuid"].includes(textAt(head, 4, 4)) ? cleanBoxes(await read(box)) : box);
    at += box.size;
  }
  return new Blob([...parts, file.slice(at)]);
}
async function withoutPlaces(file) {
  const start = textAt(await read(file.slice(0, 12)), 0, 12);
  if (start.startsWith("PNG\r\n")) return cleanPng(await read(file));
  if (/^(\xff\xd8\xff|RIFF.{4}WEBP|.{4}ftyp(hei|hev|mif|msf|avi))/s.test(start))
    return new Blob([cleanPicture(await read(file))]);
  return /^.{4}ftyp(iso|mp4|qt|M4|3g|avc|XAVC|MSNV|dash)/s.test(start) ? cleanVideo(file) : file;
}
var READ_MAX, BOXES_MAX, GPS_TAG, VALUE_BYTES, textAt, viewOf;
var init_places = __esm({
  "src/encryption/places.ts"() {
    "use strict";
    init_errors();
    READ_MAX = 256 * 1024 * 1024;
    BOXES_MAX = 1e4;
    GPS_TAG = 34853;
    VALUE_BYTES = [0, 1, 1, 2, 4, 8, 1, 1, 2, 4, 8, 4, 8];
    textAt = (bytes2, at, length) => String.fromCharCode(...bytes2.subarray(at, at + length));
    viewOf = (bytes2) => new DataView(bytes2.buffer, bytes2.byteOffset, bytes2.length);
  }
});

// src/encryption/files.ts
var files_exports = {};
__export(files_exports, {
  addressOf: () => addressOf,
  openFile: () => openFile,
  sealFile: () => sealFile,
  transform: () => transform
});
async function transform(way, secret, file) {
  const key = await crypto.subtle.importKey("raw", secret, "AES-GCM", false, [way]);
  const size = way === "encrypt" ? PIECE : PIECE + TAG;
  const count = Math.max(1, Math.ceil(file.size / size));
  const hashes = new Uint8Array(32 * count);
  const parts = [];
  for (let first = 0; first < count; first += BATCH) {
    const bytes2 = new Uint8Array(await file.slice(first * size, (first + BATCH) * size).arrayBuffer());
    const pieces = Array.from({ length: Math.min(BATCH, count - first) }, async (_, at) => {
      const [index, input, iv] = [first + at, bytes2.subarray(at * size, (at + 1) * size), new Uint8Array(12)];
      new DataView(iv.buffer).setBigUint64(3, BigInt(index));
      iv[11] = Number(index === count - 1);
      const output = await crypto.subtle[way]({ name: "AES-GCM", iv }, key, input);
      hashes.set(new Uint8Array(await crypto.subtle.digest("SHA-256", way === "encrypt" ? output : input)), 32 * index);
      return output;
    });
    parts.push(new Blob(await Promise.all(pieces)));
  }
  return [new Blob(parts), new Uint8Array(await crypto.subtle.digest("SHA-256", hashes))];
}
async function measure(file) {
  const picture = await globalThis.createImageBitmap?.(file).catch(() => void 0);
  if (picture === void 0) return {};
  const { width, height } = picture;
  try {
    const scale = PREVIEW_PIXELS / Math.max(width, height);
    if (scale >= 1) return { width, height };
    const canvas = new OffscreenCanvas(Math.max(1, Math.round(width * scale)), Math.max(1, Math.round(height * scale)));
    const pen = canvas.getContext("2d");
    pen.fillStyle = "white";
    pen.fillRect(0, 0, canvas.width, canvas.height);
    pen.drawImage(picture, 0, 0, canvas.width, canvas.height);
    return { width, height, preview: await canvas.convertToBlob({ type: "image/jpeg", quality: 0.8 }) };
  } catch {
    return { width, height };
  } finally {
    picture.close();
  }
}
async function sealFile(original, name, claimedType) {
  const type = claimedType.split(";")[0] || "application/octet-stream";
  const plain = await withoutPlaces(original);
  const key = randomBytes(32);
  const [file, hash] = await transform("encrypt", key, plain);
  const { width, height, preview } = await (type.startsWith("image/") ? measure(plain) : void 0) ?? {};
  const unknown = { thumbhash: void 0, duration: void 0, waveform: void 0, thumbnail: void 0 };
  const described = { ...unknown, name, type, size: plain.size, width, height };
  const attachment = (id) => {
    if (id.includes("#")) throw protocolError("it gave the file an invalid id");
    return { ...described, object: withSecret(id, { key, hash, type }) };
  };
  return { file, preview, attachment };
}
async function openFile(sealed, object) {
  const { key, hash, type } = splitSecret(object);
  const opened2 = await transform("decrypt", key, sealed).catch(() => void 0);
  if (opened2 === void 0 || !sameBytes(opened2[1], hash))
    throw encryptionError("damaged", "this is not the file that was sent: ask for it again");
  return new Blob([opened2[0]], { type: SAFE_TYPE.test(type) ? type : "application/octet-stream" });
}
function addressOf(object, read2) {
  const known = addresses.get(object);
  clearTimeout(known?.timer);
  const url = known?.url ?? read2().then((file) => URL.createObjectURL(file));
  const free = () => {
    clearTimeout(timer);
    addresses.delete(object);
    url.then((address) => URL.revokeObjectURL(address)).catch(() => {
    });
  };
  const timer = setTimeout(free, MEDIA_KEY_MS);
  timer.unref?.();
  addresses.set(object, { url, timer });
  url.catch(free);
  return url;
}
var PIECE, TAG, BATCH, PREVIEW_PIXELS, SAFE_TYPE, addresses;
var init_files = __esm({
  "src/encryption/files.ts"() {
    "use strict";
    init_errors();
    init_file_secret();
    init_ids();
    init_limits();
    init_places();
    PIECE = 65536;
    TAG = 16;
    BATCH = 64;
    PREVIEW_PIXELS = 640;
    SAFE_TYPE = /^(image\/(jpeg|png|gif|webp|avif|heic)|(audio|video)\/[a-z0-9.-]+)$/;
    addresses = /* @__PURE__ */ new Map();
  }
});

// src/posts.ts
function checkPost({ text = "", attach: attachments = [], poll }) {
  if (text === "" && attachments.length === 0 && poll === void 0) {
    throw new TypeError("a message needs a text, an attachment or a poll");
  }
  if (poll !== void 0 && (poll.options.length < POLL_OPTIONS_MIN || poll.options.length > POLL_OPTIONS_MAX)) {
    throw new TypeError(`a poll needs ${POLL_OPTIONS_MIN} to ${POLL_OPTIONS_MAX} options`);
  }
  if (attachments.length > ATTACHMENTS_MAX) throw new TypeError(`a message can have ${ATTACHMENTS_MAX} attachments`);
}
function extrasOf(post) {
  const data = dataFromWire(dataToWire(post.data));
  if (post.data && data === void 0) throw new TypeError("the data of a message must be an object");
  const { mentionsAll, keepFor, alsoInGroup, attach = [], poll, preview, kind, forwarded } = post;
  return {
    ...{ attachments: attach, forwarded: forwarded?.times ?? 0, forwardedFrom: forwarded?.from },
    ...{ poll, preview, contentKind: kind, data, mentionsAll, alsoInGroup, keepFor }
  };
}
async function toForward(from, wanted) {
  const named = typeof wanted === "number" ? { seq: wanted } : wanted;
  if (!isEncrypted(from.id)) return from.message(named.seq);
  if (!("entry" in named)) throw new TypeError("in an encrypted conversation, forward the message, not its seq");
  return (await from.message(named.seq))?.recalled === false ? named : void 0;
}
async function forwardedCopies(message, media, to, author) {
  if (message === void 0 || message.recalled || message.unreadable) throw FolkmootError.of(Code.TargetNotFound);
  if (message.packet ?? message.call ?? message.disappears) {
    throw new TypeError("a red packet, a call or a disappearing message cannot be forwarded");
  }
  const { text, forwarded, poll, preview, contentKind, data } = message;
  const most = forwarded >= FORWARDED_OFTEN ? 1 : FORWARDS;
  if (to.length > most) throw new TypeError(`this message can go to at most ${most} conversations at once`);
  const name = forwarded > 0 ? message.forwardedFrom : author;
  const forwardedFrom = author && name && [...name].slice(0, FORWARDED_FROM_MAX).join("");
  return Promise.all(
    to.map(async (group) => {
      const attachments = await media.copyTo(group.id, message.attachments);
      const post = {
        text,
        attach: attachments,
        preview,
        kind: contentKind,
        data,
        ...poll && { poll: pollAgain(poll) }
      };
      return { group, post: { ...post, forwarded: { times: forwarded + 1, from: forwardedFrom } } };
    })
  );
}
function keptMessageOf(id, group, item) {
  const { text, action, mentions, mentionsAll, replyTo, thread, clientMsgId, error } = item;
  const { attachments, forwarded, poll, preview, keepFor, contentKind, forwardedFrom, alsoInGroup } = item;
  return {
    ...{ id, group, text, action, mentions, mentionsAll, replyTo, thread, alsoInGroup, clientMsgId },
    ...{ attachments, forwarded, forwardedFrom, poll, preview, keepFor, contentKind, data: dataToWire(item.data) },
    error: error && { code: error.code, name: error.name, message: error.message, temporary: error.temporary }
  };
}
function sendOf(group, item) {
  try {
    return encode2(group, item);
  } catch (error) {
    throw new FolkmootError(Code.Invalid, "invalid", asError(error).message, false);
  }
}
function encode2(group, item) {
  return create(SendSchema, {
    group,
    clientMsgId: item.clientMsgId ?? new Uint8Array(),
    kind: item.action ? 2 /* ACTION */ : 1 /* MESSAGE */,
    body: toBinary(ContentSchema, contentOf(item.text, item, isEncrypted(group))),
    mentions: item.mentions.map(userIdBytes),
    mentionsAll: item.mentionsAll ?? false,
    keepMs: BigInt(Math.ceil(item.keepFor ?? 0)),
    replyTo: BigInt(item.replyTo ?? 0),
    thread: BigInt(item.thread ?? 0),
    alsoInGroup: item.thread !== void 0 && item.alsoInGroup === true
  });
}
var FORWARDED_FROM_MAX;
var init_posts = __esm({
  "src/posts.ts"() {
    "use strict";
    init_esm();
    init_app_data();
    init_attachments();
    init_errors();
    init_client_pb();
    init_entry_pb();
    init_ids();
    init_limits();
    init_polls();
    FORWARDED_FROM_MAX = 256;
  }
});

// src/timeline.ts
function* verify(batch, covered, chain) {
  const entries = [];
  let last = covered;
  let known = chain;
  for (const sealed of batch.entries) {
    const entry = readEntry(sealed);
    if (entry.seq < batch.from || entry.seq > batch.to) {
      throw broken(`entry ${entry.seq} outside of ${batch.from} to ${batch.to}`);
    }
    if (entry.seq <= covered) continue;
    if (entry.seq <= last) throw broken(`entry ${entry.seq} after ${last}`);
    if (batch.proven !== true && entry.seq === last + 1 && known !== void 0 && !follows(sealed, known)) {
      throw broken(`entry ${entry.seq}`);
    }
    entries.push(entry);
    last = entry.seq;
    known = sealed.chain;
    if (entries.length % STEP === 0) yield;
  }
  return entries;
}
function atOnce(steps) {
  let step = steps.next();
  while (step.done !== true) step = steps.next();
  return step.value;
}
async function verifyOlder(batch, pause4) {
  const steps = older(batch);
  let step = steps.next();
  while (step.done !== true) {
    await pause4();
    step = steps.next();
  }
  return step.value;
}
var batchOf, broken, STEP, older, chainOf, Timeline;
var init_timeline = __esm({
  "src/timeline.ts"() {
    "use strict";
    init_entry();
    init_errors();
    init_ids();
    init_limits();
    batchOf = (slice) => ({
      from: Number(slice.covers?.from ?? 0n),
      to: Number(slice.covers?.to ?? 0n),
      entries: slice.entries,
      chainBefore: slice.chainBefore
    });
    broken = (what) => new FolkmootError(LocalCode.Chain, "chain", `${what}: the log failed verification`, false);
    STEP = 25;
    older = (batch) => verify(batch, batch.from - 1, chainOf(batch.chainBefore));
    chainOf = (bytes2) => bytes2 !== void 0 && bytes2.length > 0 ? bytes2 : void 0;
    Timeline = class {
      #entries = [];
      #started = false;
      #base = 0;
      // the seq before the first one
      #baseChain;
      #tip = 0;
      // the last seq
      #tipChain;
      // undefined if the server left out the entry at the tip
      #resume;
      #max;
      constructor(max = TIMELINE_ENTRIES) {
        this.#max = max;
      }
      /** The entries, oldest first. It is a new array after each change at the start. */
      get entries() {
        return this.#entries;
      }
      /** Whether the timeline has its first page. */
      get started() {
        return this.#started;
      }
      /** Beyond this number of entries, a new one drops the oldest. */
      get capacity() {
        return this.#max;
      }
      /** The first seq of the timeline. */
      get first() {
        return this.#base + 1;
      }
      /** The last seq of the timeline; 0 if it is empty. */
      get tip() {
        return this.#tip;
      }
      /** Seq and chain value of the last entry: the client resumes there. */
      get resume() {
        return this.#resume;
      }
      /** Starts the timeline with this page. Throws if the page fails verification. */
      start(batch) {
        this.reset();
        const chain = chainOf(batch.chainBefore);
        const entries = atOnce(older(batch));
        this.#started = true;
        this.#base = batch.from - 1;
        this.#baseChain = chain;
        this.#tip = this.#base;
        this.#tipChain = chain;
        this.#push(entries, batch.to);
        return entries;
      }
      /** Adds the entries after the tip and ignores the known ones. Throws if they fail verification. */
      append(batch) {
        if (!this.#started || batch.from > this.#tip + 1) return { gap: true };
        if (batch.to <= this.#tip) return { gap: false, entries: [] };
        const before = chainOf(batch.chainBefore);
        if (before !== void 0 && batch.from === this.#tip + 1 && this.#tipChain !== void 0) {
          if (!sameBytes(before, this.#tipChain)) throw broken(`the page after ${this.#tip}`);
        }
        const entries = atOnce(verify(batch, this.#tip, this.#tipChain ?? before));
        this.#push(entries, batch.to);
        return { gap: false, entries };
      }
      /**
       * Adds the page that ends right before the first entry. Throws if the page fails verification. `verified` is the
       * result of `verifyOlder` for this page, if there is one.
       */
      prepend(batch, verified) {
        if (!this.#started || batch.to !== this.#base || batch.from > batch.to) return [];
        const entries = verified ?? atOnce(older(batch));
        const last = entries.at(-1);
        if (last?.seq === this.#base && this.#baseChain !== void 0 && !sameBytes(last.chain, this.#baseChain)) {
          throw broken(`the page before ${this.first}`);
        }
        this.#entries = [...entries, ...this.#entries];
        this.#base = batch.from - 1;
        this.#baseChain = chainOf(batch.chainBefore);
        return entries;
      }
      /** Clears the timeline. */
      reset() {
        this.#entries = [];
        this.#started = false;
        this.#base = this.#tip = 0;
        this.#baseChain = this.#tipChain = this.#resume = void 0;
      }
      /** Leaves out entries that have expired. The range of seqs stays. */
      drop(seqs2) {
        this.#entries = this.#entries.filter(({ seq }) => !seqs2.has(seq));
      }
      #push(entries, to) {
        for (const entry of entries) this.#entries.push(entry);
        const last = entries.at(-1);
        if (last !== void 0) this.#resume = { seq: last.seq, chain: last.chain };
        this.#tipChain = last?.seq === to ? last.chain : to === this.#tip ? this.#tipChain : void 0;
        this.#tip = to;
        if (this.#entries.length > this.#max) {
          const cut = this.#entries.length - Math.floor(this.#max * 3 / 4);
          const edge = this.#entries[cut - 1];
          this.#entries = this.#entries.slice(cut);
          this.#base = edge.seq;
          this.#baseChain = edge.chain;
        }
      }
    };
  }
});

// src/expiry.ts
var expiry_exports = {};
__export(expiry_exports, {
  expireGroup: () => expireGroup,
  expireStore: () => expireStore
});
function runIn(owner, ms, run) {
  clearTimeout(timers.get(owner));
  if (ms === Infinity) return;
  const timer = setTimeout(run, Math.min(ms, WAIT_MAX_MS));
  timer.unref?.();
  timers.set(owner, timer);
}
function expireGroup(group, floor, keepFor) {
  const [now, entries] = [group.now(), group.entries()];
  const recalled = new Set(entries.filter(({ kind }) => kind === "recall").map(({ header }) => Number(header.target)));
  const expired = /* @__PURE__ */ new Set();
  let next = Infinity;
  for (const { seq, time, header } of entries) {
    const timer = Number(header.eraseAtMs) || Infinity;
    const at = Math.min(timer, time + (keepFor || Infinity));
    if (seq <= floor || at <= now || timer < Infinity && recalled.has(seq)) expired.add(seq);
    else next = Math.min(next, at);
  }
  runIn(group, next - now, () => expireGroup(group, floor, keepFor));
  const state = `${floor} ${keepFor}`;
  const isNew = written.get(group) !== state;
  written.set(group, state);
  if (expired.size > 0) group.drop(expired);
  const { store, id } = group;
  if (store === void 0 || !isNew && expired.size === 0) return;
  void store.change(async (db, erase) => {
    if (keepFor !== void 0) await db.setValue(EXPIRY + id, keepFor === 0 ? void 0 : new TextEncoder().encode(`${keepFor}`));
    if (floor > 0) await db.deleteEntries(id, floor);
    await expireStore(store, db, erase, now);
  });
}
async function expireStore(store, db, erase, now = Date.now()) {
  let next = Infinity;
  for (const [key, bytes2] of await db.values(EXPIRY)) {
    const [, group = "", seq] = key.split(" ");
    const ms = Number(new TextDecoder().decode(bytes2));
    if (seq === void 0) {
      next = Math.min(next, await deleteUntil(db, group, now - ms) + ms);
    } else if (ms > now) {
      next = Math.min(next, ms);
    } else {
      await db.putEntries(await Promise.all((await db.entries(group, Number(seq), Number(seq))).map(erase)));
      await db.setValue(key, void 0);
    }
  }
  runIn(store, next - now, () => void store.change((later, eraseLater) => expireStore(store, later, eraseLater)));
}
async function deleteUntil(db, group, time) {
  for (; ; ) {
    const first = await db.firstSeq(group);
    const rows = first === 0 ? [] : await db.entries(group, first, first + PAGE2 - 1);
    const last = rows.findLast((row) => row.time <= time);
    if (last === void 0) return rows[0]?.time ?? Infinity;
    await db.deleteEntries(group, last.seq);
  }
}
var EXPIRY, WAIT_MAX_MS, PAGE2, timers, written;
var init_expiry = __esm({
  "src/expiry.ts"() {
    "use strict";
    EXPIRY = "expiry ";
    WAIT_MAX_MS = 6e4;
    PAGE2 = 500;
    timers = /* @__PURE__ */ new WeakMap();
    written = /* @__PURE__ */ new WeakMap();
  }
});

// src/inbox.ts
var inbox_exports = {};
__export(inbox_exports, {
  readInbox: () => readInbox
});
function inParts(all, size) {
  return Array.from({ length: Math.ceil(all.length / size) }, (_, at) => all.slice(at * size, (at + 1) * size));
}
function groupsToAsk(conversations) {
  const hasItems = ({ mentions, threads = 0 }) => mentions + threads > 0;
  const unread = conversations.filter(hasItems).slice(0, INBOX_GROUPS_MAX);
  const recent = conversations.filter((one) => !hasItems(one)).slice(0, Math.max(0, INBOX_GROUPS - unread.length));
  return [...unread, ...recent].map(({ group }) => group);
}
async function itemsOf({ session, marks, own }, inbox) {
  const group = groupIdText(inbox.group);
  const threads = inbox.threads.map((state) => marks.apply(group, state)).filter(({ isFollowed, lastReply }) => isFollowed && lastReply !== void 0).map(({ root, unread, mention, lastReply = 0 }) => ({ seq: mention ?? lastReply, thread: root, unread }));
  const mentions = inbox.mentions.map((seq, at) => ({
    seq: Number(seq),
    thread: void 0,
    unread: Number(at >= inbox.mentions.length - inbox.unreadMentions || inbox.unreadEdits.includes(seq))
  }));
  const all = [...mentions, ...threads].sort((a, b) => b.seq - a.seq);
  const wanted = [
    ...all.filter(({ unread }) => unread > 0),
    ...all.filter(({ unread }) => unread === 0).slice(0, INBOX_READ_ITEMS)
  ];
  const seqs2 = new Set(wanted.flatMap(({ seq, thread }) => [seq, thread ?? seq]));
  const messages = /* @__PURE__ */ new Map();
  for (const part of inParts([...seqs2], MESSAGES_AT_ONCE)) {
    for (const message of await readMessages(session, inbox.group, part)) {
      if (!isHidden2(own.get(group), message.seq)) messages.set(message.seq, message);
    }
  }
  const me = userIdText(session.welcome.user);
  return wanted.flatMap(({ seq, thread, unread }) => {
    const message = messages.get(seq);
    if ((message === void 0 || message.recalled) && (thread === void 0 || unread === 0)) return [];
    const isAnswer = message?.entry.answers === me;
    const isMention = message?.mentions.includes(me) || thread === void 0 && !isAnswer;
    const kind = isMention ? "mention" : isAnswer ? "answer" : "thread";
    return [{ group, kind, seq, message, thread, first: messages.get(thread), unread }];
  });
}
async function readInbox(sources, conversations) {
  const items = [];
  const unknown = [];
  const wanted = groupsToAsk(conversations);
  const areEmpty = await Promise.all(wanted.map(sources.isEmpty));
  const asked = wanted.filter((_, at) => !areEmpty[at]);
  for (const groups of inParts(asked, INBOX_GROUPS)) {
    const value = create(GetInboxSchema, { groups: groups.map(groupIdBytes) });
    const answer = await sources.session.request({ case: "getInbox", value }, "inbox");
    unknown.push(...answer.unknown.map(groupIdText));
    const read2 = async (inbox) => {
      try {
        items.push(...await itemsOf(sources, inbox));
      } catch (error) {
        if (!sources.session.alive) throw error;
        if (asError(error).temporary) unknown.push(groupIdText(inbox.group));
      }
    };
    for (const part of inParts(answer.groups, PARALLEL_GROUPS2)) await Promise.all(part.map(read2));
  }
  const timeOf = ({ message, first }) => (message ?? first)?.time ?? 0;
  return { items: items.sort((a, b) => timeOf(b) - timeOf(a) || b.seq - a.seq), unknown };
}
var PARALLEL_GROUPS2;
var init_inbox = __esm({
  "src/inbox.ts"() {
    "use strict";
    init_esm();
    init_errors();
    init_threads_pb();
    init_ids();
    init_limits();
    init_messages();
    init_own_values();
    PARALLEL_GROUPS2 = 8;
  }
});

// src/incoming/host.ts
async function connectionChange(host, signal, ms) {
  await new Promise((resolve) => {
    const end2 = () => {
      clearTimeout(timer);
      for (const stop of stops) stop();
      signal?.removeEventListener("abort", end2);
      resolve();
    };
    const timer = ms === void 0 ? void 0 : setTimeout(end2, ms);
    const stops = [host.on("state", end2), host.on("welcome", end2)];
    signal?.addEventListener("abort", end2);
    if (signal?.aborted) end2();
  });
  if (signal?.aborted) throw closedError("the signal of incoming() was aborted");
}
async function persist(host, work, signal) {
  for (let attempt2 = 0; ; ) {
    const [stopped, session] = [host.stopped(), host.session()];
    if (stopped !== void 0) throw stopped;
    if (!session?.alive) {
      await connectionChange(host, signal);
      continue;
    }
    try {
      return await work(session);
    } catch (error) {
      if (!(error instanceof FolkmootError)) throw error;
      if (!session.alive) continue;
      if (!canSucceedLater(error) || error.code === Code.Muted) throw error;
      await connectionChange(host, signal, retryPause(host, attempt2++, error));
    }
  }
}
var retryPause;
var init_host2 = __esm({
  "src/incoming/host.ts"() {
    "use strict";
    init_backoff();
    init_errors();
    retryPause = (host, attempt2, error) => Math.max(error?.retryAfterMs ?? 0, fullJitter(attempt2, host.options.random));
  }
});

// src/incoming/rules.ts
function advance(from, to) {
  const hlc2 = to.hlc && hlcText(to.hlc) > from.hlc ? hlcText(to.hlc) : from.hlc;
  return { seq: Number(to.seq), chain: to.chain ? hex(to.chain) : "", hlc: hlc2 };
}
function resumeAt(origin, saved = BEGINNING) {
  return saved.seq < origin ? advance(saved, { seq: origin }) : saved;
}
function isDue(position, head) {
  return head === void 0 || Number(head.seq) !== position.seq || hasOtherChain(position, head.chain);
}
function isOtherHistory(position, { head, covers, chainBefore }) {
  if (Number(head.seq) <= position.seq) return isDue(position, head);
  return Number(covers?.from) === position.seq + 1 && hasOtherChain(position, chainBefore);
}
function takePage(position, origin, me, page) {
  if (isOtherHistory(position, page)) {
    const seq = Math.min(position.hlc === "" ? position.seq : origin, Number(page.head.seq));
    return { gap: "restored", messages: [], end: advance(position, { seq }) };
  }
  const { floor } = page.head;
  const isCut = page.gone && floor !== void 0 && position.seq < floor.seq;
  const entries = page.entries.filter(({ seq }) => seq > position.seq);
  const isNew = ({ kind, sender, erased: erased2, header, hlc: hlc2 }) => (kind === "message" || kind === "action") && sender !== me && !erased2 && header.saidMs === 0n && hlcText(hlc2) > position.hlc;
  const last = entries.reduce(advance, isCut ? advance(position, { seq: floor.seq }) : position);
  const covered = Number(page.covers?.to ?? 0);
  return {
    gap: isCut && position.seq > 0 ? "expired" : void 0,
    messages: entries.filter(isNew),
    end: covered > last.seq ? advance(last, { seq: covered }) : last
  };
}
function answerId(question, key) {
  let hash = 0xcbf29ce484222325n;
  for (const byte of [...question.id, ...new TextEncoder().encode(key)]) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  }
  const bytes2 = new Uint8Array(8);
  new DataView(bytes2.buffer).setBigUint64(0, hash);
  return newClientMsgId(question.hlc, bytes2);
}
var BEGINNING, originOf, hasOtherChain;
var init_rules = __esm({
  "src/incoming/rules.ts"() {
    "use strict";
    init_ids();
    BEGINNING = { seq: 0, chain: "", hlc: "" };
    originOf = (start, joined2) => start === "history" ? 0 : joined2;
    hasOtherChain = ({ chain }, other) => chain !== "" && other.length > 0 && chain !== hex(other);
  }
});

// src/incoming/message.ts
var isWritten, Delivery;
var init_message2 = __esm({
  "src/incoming/message.ts"() {
    "use strict";
    init_esm();
    init_entry();
    init_errors();
    init_client_pb();
    init_ids();
    init_limits();
    init_messages();
    init_posts();
    init_view();
    init_host2();
    init_rules();
    isWritten = (entry) => ["message", "action", "notice"].includes(entry.kind) && !entry.erased;
    Delivery = class {
      message;
      #host;
      #group;
      #ownIds;
      #signal;
      #answersWithoutKey = 0;
      /** Answers leave in the order of the calls. */
      #answers = Promise.resolve();
      #isInterrupted = false;
      /** `ownIds`: the client message ids of this user's entries on the same page, in hex. */
      constructor(host, group, entry, ownIds, signal) {
        this.#host = host;
        this.#group = groupIdBytes(group);
        this.#ownIds = ownIds;
        this.#signal = signal;
        this.message = {
          ...messageOf(entry),
          group,
          answer: (post, options) => this.#answer(typeof post === "string" ? { text: post } : post, options?.key),
          history: (query = {}) => this.#history(query),
          readThread: (query = {}) => this.#thread(query)
        };
      }
      /** Waits for the answers. False if the signal or the end of the client has cut a call short, caught or not. */
      async isFinished() {
        await this.#answers;
        return !this.#isInterrupted;
      }
      async #persist(work) {
        try {
          return await persist(this.#host, work, this.#signal);
        } catch (error) {
          this.#isInterrupted ||= this.#host.stopped() !== void 0 || asError(error).code === LocalCode.Closed;
          throw error;
        }
      }
      async #answer(post, key = `#${++this.#answersWithoutKey}`) {
        checkPost(post);
        const clientMsgId = answerId(this.message.entry.header, key);
        if (this.#ownIds.has(hex(clientMsgId))) return void 0;
        const { text = "", action = false, mentions = [], replyTo, thread = this.message.thread } = post;
        const send2 = sendOf(this.#group, { ...extrasOf(post), text, action, mentions, replyTo, thread, clientMsgId });
        const sent = this.#answers.then(() => this.#send(send2));
        this.#answers = sent.catch(() => {
        });
        return sent;
      }
      async #send(value, hasNewId = false) {
        try {
          const sent = await this.#persist((session) => session.request({ case: "send", value }, "sent"));
          return sent.duplicate && !hasNewId ? void 0 : { seq: Number(sent.seq) || void 0 };
        } catch (error) {
          const { code, message } = asError(error);
          if (code === Code.Conflict && message.includes("entry ")) return void 0;
          if (code !== Code.Expired || hasNewId) throw error;
          const clientMsgId = await this.#persist(async ({ stamp }) => newClientMsgId(stamp));
          return this.#send({ ...value, clientMsgId }, true);
        }
      }
      async #history({ before = this.message.seq, limit = PAGE_MESSAGES }) {
        if (!Number.isInteger(limit) || limit < 1 || limit > MESSAGES_AT_ONCE) {
          throw new TypeError(`\`limit\` must be 1 to ${MESSAGES_AT_ONCE}`);
        }
        if (!Number.isSafeInteger(before) || before < 1) throw new TypeError("`before` must be the seq of a message");
        const seqs2 = [];
        let first = before;
        for (let scanned = 0; first > 1 && seqs2.length < limit && scanned < SCANNED_ENTRIES; ) {
          const size = scanned === 0 ? limit : LARGE_PAGE;
          const value = create(HistorySchema, { group: this.#group, before: BigInt(first), limit: size, backward: true });
          const page = await this.#persist((session) => session.request({ case: "history", value }, "log"));
          const entries = page.entries.map(readEntry);
          seqs2.unshift(...entries.filter((entry) => isWritten(entry) && fillsPage(entry)).map(({ seq }) => seq));
          first = entries[0]?.seq ?? 1;
          scanned += entries.length;
        }
        const next = seqs2.length > limit ? seqs2.at(-limit) : first;
        return { messages: this.#shown(await this.#read(seqs2.slice(-limit))), next: next === 1 ? void 0 : next };
      }
      async #thread(query) {
        const root = this.message.thread ?? this.message.seq;
        const { messages, more } = await this.#persist((session) => readThread(session, this.#group, root, query));
        return { messages: this.#shown([...await this.#read(more ? [] : [root]), ...messages]), more };
      }
      /** Reads messages with their latest edits. Long ones do not fit into one answer. */
      async #read(seqs2) {
        if (seqs2.length === 0) return [];
        const found = await this.#persist((session) => readMessages(session, this.#group, seqs2));
        const missing = seqs2.filter((seq) => !found.some((message) => message.seq === seq));
        if (missing.length === seqs2.length) return [];
        return [...found, ...await this.#read(missing)].sort((a, b) => a.seq - b.seq);
      }
      #shown(messages) {
        return messages.filter(({ recalled, seq }) => !recalled && !this.#host.hides(this.message.group, seq));
      }
    };
  }
});

// src/incoming/positions.ts
function parse3(text, place) {
  try {
    return JSON.parse(text);
  } catch {
    throw new TypeError(`${place} is damaged: delete it to read its group from the start`);
  }
}
function inFolder2(folder) {
  const files = nodeFiles();
  if (files === void 0) throw new TypeError("a folder as `positions` needs Node: pass { load, save } or a `store`");
  return {
    async load() {
      await files.mkdir(folder, { recursive: true, mode: 448 });
      await files.access(folder, files.constants.W_OK);
      const positions = /* @__PURE__ */ new Map();
      for (const name of await files.readdir(folder)) {
        if (!name.endsWith(FILE_ENDING2) || name.startsWith(".")) continue;
        const path = `${folder}/${name}`;
        positions.set(name.slice(0, -FILE_ENDING2.length), parse3(await files.readFile(path, "utf8"), path));
      }
      return positions;
    },
    async save(group, position) {
      await files.writeFile(`${folder}/${group}.new`, JSON.stringify(position), { flush: true });
      await files.rename(`${folder}/${group}.new`, `${folder}/${group}${FILE_ENDING2}`);
    }
  };
}
function inStore2(store) {
  async function run(work) {
    let done2;
    await store.change(async (db) => {
      done2 = { result: await work(db) };
    });
    if (done2 === void 0) throw new Error(`the store cannot keep positions: ${store.problem}`);
    return done2.result;
  }
  return {
    async load() {
      const rows = await run((db) => db.values(STORE_PREFIX));
      const text = new TextDecoder();
      return rows.map(([key, bytes2]) => [key.slice(STORE_PREFIX.length), parse3(text.decode(bytes2), key)]);
    },
    save: (group, position) => run((db) => db.setValue(STORE_PREFIX + group, new TextEncoder().encode(JSON.stringify(position))))
  };
}
var FILE_ENDING2, STORE_PREFIX, isPosition, SavedPositions;
var init_positions = __esm({
  "src/incoming/positions.ts"() {
    "use strict";
    init_node_files();
    FILE_ENDING2 = ".json";
    STORE_PREFIX = "position ";
    isPosition = (value) => Number.isSafeInteger(value?.seq) && /^\d+ ([0-9a-f]{64})? ([0-9a-f]{16})?$/.test(`${value?.seq} ${value?.chain} ${value?.hlc}`);
    SavedPositions = class _SavedPositions {
      #place;
      #known = /* @__PURE__ */ new Map();
      constructor(place) {
        this.#place = place;
      }
      /** Without a place in the options, they are only in memory. */
      static async load({ positions, store }, user) {
        const place = typeof positions === "string" ? inFolder2(`${positions}/${user}`) : positions ?? (store && inStore2(store));
        const saved = new _SavedPositions(place);
        const loaded = place === void 0 ? [] : await place.load();
        if (loaded?.[Symbol.iterator] === void 0) {
          throw new TypeError("`positions.load` must return a Map, or pairs of a group's id and its position");
        }
        for (const [group, position] of loaded) {
          if (!isPosition(position))
            throw new TypeError(`the saved position of ${group} is not the { seq, chain, hlc } that was saved`);
          saved.#known.set(group, position);
        }
        return saved;
      }
      get(group) {
        return this.#known.get(group);
      }
      async save(group, position) {
        const known = this.#known.get(group);
        if (known?.seq === position.seq && known.chain === position.chain) return;
        await this.#place?.save(group, position);
        this.#known.set(group, position);
      }
    };
  }
});

// src/incoming/reader.ts
var isRefusal, Reader;
var init_reader = __esm({
  "src/incoming/reader.ts"() {
    "use strict";
    init_esm();
    init_errors();
    init_client_pb();
    init_group_lists();
    init_ids();
    init_limits();
    init_timeline();
    init_host2();
    init_rules();
    isRefusal = ({ code }) => [Code.NotFound, Code.Forbidden, Code.Banned].some((one) => one === code);
    Reader = class {
      session;
      #options;
      /** The user's private group. A position of it says that the first run with `now` is over. */
      #marker;
      #groups = /* @__PURE__ */ new Map();
      #due = { waiting: /* @__PURE__ */ new Set(), free: INCOMING_AHEAD };
      /** Those that have failed or have no head. However many they are, they take no place of the others. */
      #doubtful = { waiting: /* @__PURE__ */ new Set(), free: 1 };
      #turns = [];
      /** Groups to find in the list, with the attempts so far: the list follows a join a moment later. */
      #lookups = /* @__PURE__ */ new Map();
      #timers = /* @__PURE__ */ new Set();
      #needsList = true;
      #isListing = false;
      #isClosed = false;
      #saving;
      #failure;
      constructor(session, options) {
        this.session = session;
        this.#options = options;
        this.#marker = groupIdText(selfGroupBytes(session.welcome.user));
        void this.#list();
      }
      get #isActive() {
        return !this.#isClosed && this.#failure === void 0 && this.session.alive;
      }
      /** The next fetched page. Throws if the stream cannot continue. */
      take() {
        if (this.#failure !== void 0) throw this.#failure.error;
        const turn = this.#turns.shift();
        this.#fetchMore();
        return turn;
      }
      /** The loop is done with a page. If its group has more, it waits behind the others. */
      finished({ group, from, end: end2, gap }) {
        const isBehind = end2.seq < group.newest;
        if (isBehind && end2.seq === from.seq && gap === void 0) {
          if (group.failures >= FETCH_TRIES) group.newest = end2.seq;
          this.#retry(group);
          return;
        }
        group.isBusy = false;
        group.failures = 0;
        if (isBehind) this.#queue(group, this.#due);
      }
      heard(id, seq) {
        if (id === this.#marker) return;
        const group = this.#groups.get(id);
        if (group === void 0 || seq === void 0) {
          this.#lookUp(id, 0);
          return;
        }
        group.newest = Math.max(group.newest, seq);
        if (seq > this.#position(group).seq) this.#queue(group, this.#due);
      }
      pushed(id, body) {
        if (body.case === "accessLost") this.#lose(id, FolkmootError.of(body.value.code));
        if (body.case === "deliver") this.heard(id, Number(body.value.covers?.to) || void 0);
        if (body.case === "bump" || body.case === "gap" || body.case === "activated") {
          this.heard(id, Number(body.value.head?.seq) || void 0);
        }
      }
      /** Resolves when this reader saves nothing anymore. */
      async close() {
        this.#isClosed = true;
        for (const timer of this.#timers) clearTimeout(timer);
        await this.#saving?.catch(() => {
        });
      }
      #lose(id, why) {
        if (id === this.#options.only) this.#fail(why);
        this.#drop(id);
      }
      #drop(id) {
        const group = this.#groups.get(id);
        if (group !== void 0) group.isLost = true;
        this.#groups.delete(id);
      }
      #fail(error) {
        this.#failure ??= { error };
        this.#options.wake();
      }
      /** Returns a function that runs `work` earlier. */
      #later(ms, work) {
        if (this.#isClosed) return () => {
        };
        const run = () => {
          clearTimeout(timer);
          if (this.#timers.delete(timer)) work();
        };
        const timer = setTimeout(run, ms);
        this.#timers.add(timer);
        return run;
      }
      #position({ id, origin = 0 }) {
        return resumeAt(origin, this.#options.positions.get(id));
      }
      #lookUp(id, attempt2) {
        this.#lookups.set(id, attempt2);
        void this.#list();
      }
      async #list() {
        if (this.#isListing) return;
        this.#isListing = true;
        try {
          while (this.#isActive && (this.#needsList || this.#lookups.size > 0)) {
            await (this.#needsList ? this.#listAll() : this.#listNamed());
          }
        } catch (error) {
          if (this.session.alive || !(error instanceof FolkmootError)) this.#fail(error);
        }
        this.#isListing = false;
      }
      async #listAll() {
        this.#needsList = false;
        if (this.#options.only === void 0) {
          const pages = await allPages((page) => this.#listPage({ page }));
          const summaries = pages.flatMap(({ groups }) => groups);
          const listed = new Set(summaries.map(({ group }) => groupIdText(group)));
          for (const id of this.#groups.keys()) if (!listed.has(id)) this.#drop(id);
          await this.#follow(summaries);
        } else {
          this.#lookups.set(this.#options.only, 0);
        }
        this.#later(INCOMING_LIST_MS, () => {
          this.#needsList = true;
          void this.#list();
        });
      }
      async #listNamed() {
        const asked = [...this.#lookups].slice(0, NAMED_GROUPS);
        for (const [id] of asked) this.#lookups.delete(id);
        await this.#follow((await this.#listPage({ groups: asked.map(([id]) => groupIdBytes(id)) })).groups);
        for (const [id, attempt2] of asked) {
          if (this.#groups.has(id)) continue;
          if (id === this.#options.only) await this.#repeat(() => this.#history(id, 0, 1));
          if (attempt2 < FETCH_TRIES)
            this.#later(retryPause(this.#options.host, attempt2), () => this.#lookUp(id, attempt2 + 1));
        }
      }
      #listPage(wanted) {
        const value = create(ListGroupsSchema, wanted);
        return this.#repeat(() => this.session.request({ case: "listGroups", value }, "groups"));
      }
      async #repeat(request) {
        for (let attempt2 = 0; ; attempt2++) {
          try {
            return await request();
          } catch (thrown) {
            const error = asError(thrown);
            if (!this.#isActive || !canSucceedLater(error)) throw error;
            this.#options.host.report(error);
            await new Promise((resolve) => this.#later(retryPause(this.#options.host, attempt2, error), resolve));
          }
        }
      }
      async #follow(summaries) {
        const { only, start } = this.#options;
        if (this.#isClosed) return;
        const listed = /* @__PURE__ */ new Map();
        for (const summary of summaries) {
          const id = groupIdText(summary.group);
          if (!summary.listed) this.#drop(id);
          else if (id !== this.#marker && id === (only ?? id)) listed.set(id, summary);
        }
        if (this.#groups.size + [...listed.keys()].filter((id) => !this.#groups.has(id)).length > INCOMING_GROUPS_MAX) {
          const help = `a session hears of at most ${INCOMING_GROUPS_MAX} groups: leave finished ones, or receive messages with hooks`;
          throw new FolkmootError(Code.TooLarge, "too_large", help, false);
        }
        if (start === "now") {
          this.#saving = this.#saveHeads(listed);
          await this.#saving;
        }
        for (const [id, { joined: joined2, head }] of listed) {
          const group = this.#groups.get(id) ?? { id, origin: 0, newest: 0, failures: 0, isBusy: false, isLost: false };
          this.#groups.set(id, group);
          group.origin = joined2 === void 0 && start !== "history" ? void 0 : originOf(start, Number(joined2));
          group.newest = Math.max(group.newest, Number(head?.seq ?? 0));
          if (isDue(this.#position(group), head)) this.#queue(group, head === void 0 ? this.#doubtful : this.#due);
        }
      }
      /** The first run with `now`. Groups that the user joins after it begin at the join. */
      async #saveHeads(listed) {
        const { only, positions } = this.#options;
        if (positions.get(only ?? this.#marker) !== void 0) return;
        for (const [id, { head, joined: joined2 = 0 }] of listed) {
          const position = advance(BEGINNING, head ?? { seq: joined2, hlc: this.session.stamp });
          if (positions.get(id) === void 0) await positions.save(id, position);
        }
        if (only === void 0) await positions.save(this.#marker, BEGINNING);
      }
      #queue(group, lane) {
        if (!group.isBusy) lane.waiting.add(group);
        this.#fetchMore();
      }
      #retry(group, error) {
        this.#later(retryPause(this.#options.host, group.failures++, error), () => {
          group.isBusy = false;
          this.#queue(group, this.#doubtful);
        });
      }
      #fetchMore() {
        for (const lane of [this.#doubtful, this.#due]) {
          for (const group of lane.waiting) {
            if (!this.#isActive || lane.free === 0 || this.#turns.length >= INCOMING_AHEAD) break;
            this.#due.waiting.delete(group);
            this.#doubtful.waiting.delete(group);
            if (!group.isLost) void this.#fetch(group, lane);
          }
        }
      }
      async #fetch(group, lane) {
        group.isBusy = true;
        lane.free--;
        const makeRoom = this.#later(INCOMING_SLOW_MS, () => {
          lane.free++;
          this.#fetchMore();
        });
        try {
          const needsGuess = group.origin === void 0 && this.#options.positions.get(group.id) === void 0;
          this.#turns.push(await (needsGuess ? this.#guessStart(group) : this.#nextPage(group)));
          this.#options.wake();
        } catch (thrown) {
          if (this.#isActive && !group.isLost) this.#fetchFailed(group, asError(thrown));
        }
        makeRoom();
      }
      #fetchFailed(group, error) {
        if (isRefusal(error)) {
          this.#lose(group.id, error);
          return;
        }
        const text = `cannot read the new messages of ${group.id} for now: ${error.message}`;
        this.#options.host.report(new FolkmootError(error.code, error.name, text, true, error.retryAfterMs));
        this.#retry(group, error);
      }
      /** A turn that only saves a position: both of its sources move later. */
      async #guessStart(group) {
        const value = create(GetGroupSchema, { group: groupIdBytes(group.id) });
        const { cursor, me, head } = await this.session.request({ case: "getGroup", value }, "group");
        const seq = Math.max(Number(cursor?.seq ?? 0), Number(me?.authority?.seq ?? 0));
        group.newest = Math.max(group.newest, Number(head?.seq ?? 0));
        return {
          group,
          from: BEGINNING,
          end: advance(BEGINNING, { seq }),
          gap: void 0,
          messages: [],
          ownIds: /* @__PURE__ */ new Set()
        };
      }
      async #nextPage(group) {
        const [from, me] = [this.#position(group), userIdText(this.session.welcome.user)];
        const slice = await this.#history(group.id, from.seq, INCOMING_PAGE);
        const { head } = slice;
        if (head === void 0) throw protocolError("it sent a page without a head");
        const entries = await verifyOlder(batchOf(slice), async () => {
        });
        const step = takePage(from, group.origin ?? 0, me, { ...slice, head, entries });
        const delay = step.messages.find(({ unreadable: unreadable2 }) => unreadable2 && unreadable2.next !== "ask_sender")?.unreadable;
        if (delay !== void 0) throw encryptionError(delay.reason, "this device does not have their key yet", true);
        group.newest = Math.max(group.newest, Number(head.seq));
        const ownIds = new Set(entries.filter(({ sender }) => sender === me).map(({ clientMsgId }) => hex(clientMsgId)));
        return { ...step, group, from, ownIds };
      }
      #history(id, after, limit) {
        const value = create(HistorySchema, { group: groupIdBytes(id), after: BigInt(after), limit });
        return this.session.request({ case: "history", value }, "log");
      }
    };
  }
});

// src/incoming.ts
var incoming_exports = {};
__export(incoming_exports, {
  readIncoming: () => readIncoming
});
function warn({ group, reason }) {
  const what = reason === "expired" ? "has deleted old entries" : "was restored from a backup";
  console.warn(`Folkmoot: the group ${group} ${what}, so incoming() may have missed messages`);
}
function checkStream({ options, streams }, start, only) {
  const { positions, store, visit } = options;
  if (!["joined", "now", "history"].includes(start))
    throw new TypeError('`start` must be "joined", "now" or "history"');
  if (visit) throw new TypeError("a client with `visit` hears of no new messages");
  if (positions === void 0 && store === void 0 && start !== "now") {
    const help = 'pass a folder as `positions` to Folkmoot.connect, or read with { start: "now" }';
    throw new TypeError(`without saved positions, each run would get all messages again: ${help}`);
  }
  const hasCalls = typeof positions === "object" && [positions?.load, positions?.save].every((call) => typeof call === "function");
  if (positions !== void 0 && !hasCalls && (typeof positions !== "string" || positions === "")) {
    throw new TypeError("`positions` must be the path of a folder, or { load, save }");
  }
  if (only === void 0 ? streams.size > 0 : streams.has(only) || streams.has(void 0)) {
    throw new TypeError(
      "another loop of this client reads these messages, and a group has only one position: end that loop first"
    );
  }
}
async function* readIncoming(host, { start = "joined", onGap = warn, signal }, only) {
  checkStream(host, start, only);
  let reader;
  let positions;
  let resume = () => {
  };
  const wake = () => resume();
  const isOver = () => signal?.aborted === true || host.stopped() !== void 0;
  async function* deliver(turn, saved) {
    const { group, gap, from, end: end2 } = turn;
    if (gap !== void 0) await onGap({ group: group.id, reason: gap });
    for (const entry of turn.messages) {
      if (isOver() || group.isLost) return;
      const delivery = new Delivery(host, group.id, entry, turn.ownIds, signal);
      yield delivery.message;
      if (!await delivery.isFinished()) return;
      await saved.save(group.id, advance(from, entry));
    }
    if (!group.isLost) await saved.save(group.id, end2);
  }
  host.streams.set(only, {
    heard: (group, seq) => reader?.heard(group, seq),
    pushed: (group, body) => reader?.pushed(group, body)
  });
  const stops = [host.on("state", wake), host.on("welcome", wake)];
  signal?.addEventListener("abort", wake);
  try {
    while (!isOver()) {
      const session = host.session();
      if (session?.alive && session !== reader?.session) {
        await reader?.close();
        positions ??= await SavedPositions.load(host.options, userIdText(session.welcome.user));
        reader = new Reader(session, { host, positions, start, only, wake });
        continue;
      }
      const turn = reader?.take();
      if (turn === void 0 || positions === void 0) {
        await new Promise((resolve) => {
          resume = resolve;
        });
        continue;
      }
      yield* deliver(turn, positions);
      reader?.finished(turn);
    }
    if (!signal?.aborted && !host.isClosed()) throw host.stopped();
  } finally {
    for (const stop of stops) stop();
    signal?.removeEventListener("abort", wake);
    await reader?.close();
    host.streams.delete(only);
  }
}
var init_incoming = __esm({
  "src/incoming.ts"() {
    "use strict";
    init_ids();
    init_message2();
    init_positions();
    init_reader();
    init_rules();
  }
});

// src/meetings.ts
var meetings_exports = {};
__export(meetings_exports, {
  Meeting: () => Meeting
});
var Meeting;
var init_meetings = __esm({
  "src/meetings.ts"() {
    "use strict";
    init_esm();
    init_backoff();
    init_emitter();
    init_errors();
    init_nearby_pb();
    init_ids();
    init_limits();
    Meeting = class _Meeting extends Emitter {
      /** The others, up to 100, in the order in which they came. */
      people = [];
      /** Number of people, with this user. */
      count = 1;
      /** Why the last question failed. The meeting continues if the error is temporary. */
      error;
      /** Whether the meeting has ended for this user: others no longer see them. */
      over = false;
      #host;
      #where;
      #end = Date.now() + MEETING_MS;
      #timer;
      constructor(host, digits, { latitude, longitude, accuracy }) {
        super();
        this.#host = host;
        this.#where = { digits, place: { latitude, longitude, accuracy } };
      }
      /** @internal Use `Folkmoot.meet`. */
      static async begin(host, digits, place) {
        const meeting = new _Meeting(host, digits, place);
        await meeting.#ask();
        meeting.#wait(MEETING_ASK_MS);
        return meeting;
      }
      /**
       * Enters the group of these people, and opens it. The first one to enter creates the group and becomes its owner. The
       * others can follow for three minutes.
       */
      async enter() {
        const end2 = Date.now() + ENTER_MS;
        for (let attempt2 = 0; ; attempt2++) {
          try {
            return await this.#enter();
          } catch (thrown) {
            const error = asError(thrown);
            const wait = Math.max(error.retryAfterMs, fullJitter(attempt2, this.#host.random));
            if (!error.temporary || Date.now() + wait >= end2) throw error;
            await new Promise((resolve) => setTimeout(resolve, wait));
          }
        }
      }
      async #enter() {
        const value = create(EnterMeetingSchema, this.#where);
        const { group } = await this.#host.session().request({ case: "enterMeeting", value }, "groupCreated");
        this.#stop();
        return this.#host.open(groupIdText(group));
      }
      /** Tells the others at once that this user has gone. */
      leave() {
        if (this.over) return;
        this.#stop();
        const value = create(LeaveMeetingSchema, this.#where);
        try {
          this.#host.session().request({ case: "leaveMeeting", value }, "ok").catch(() => {
          });
        } catch {
        }
      }
      async #ask() {
        const value = create(MeetSchema, this.#where);
        const { people, count } = await this.#host.session().request({ case: "meet", value }, "meeting");
        this.people = people.map(({ user, name, entered }) => ({ user: userIdText(user), name, entered }));
        this.count = count;
      }
      #wait(ms, failures = 0) {
        this.#timer = setTimeout(() => void this.#next(failures), ms);
      }
      async #next(failures) {
        if (Date.now() >= this.#end) return this.leave();
        try {
          await this.#ask();
          this.error = void 0;
          if (!this.over) this.#wait(MEETING_ASK_MS);
        } catch (thrown) {
          this.error = asError(thrown);
          if (!this.error.temporary) this.over = true;
          else if (!this.over) this.#wait(Math.max(this.error.retryAfterMs, fullJitter(failures, this.#host.random)), failures + 1);
        }
        this.emit("change", this);
      }
      #stop() {
        clearTimeout(this.#timer);
        this.over = true;
        this.emit("change", this);
      }
    };
  }
});

// src/badge.ts
var MANY = 99;
function badge(unread) {
  if (unread <= 0) return "";
  return unread > MANY ? `${MANY}+` : String(unread);
}

// src/client.ts
init_esm();

// src/act.ts
init_esm();
init_client_pb();
init_ids();
async function act(session, group, kind, what = {}) {
  const value = create(SendSchema, {
    group,
    clientMsgId: newClientMsgId(session.stamp),
    kind,
    target: BigInt(what.target ?? 0),
    subject: what.user === void 0 ? new Uint8Array() : userIdBytes(what.user),
    body: what.body ?? new Uint8Array(),
    mentions: what.mentions?.map(userIdBytes) ?? [],
    removedMentions: what.removedMentions?.map(userIdBytes) ?? [],
    removesMentionOfAll: what.removesMentionOfAll ?? false,
    basedOn: BigInt(what.basedOn ?? 0)
  });
  const sent = await session.request({ case: "send", value }, "sent");
  return Number(sent.seq);
}

// src/background.ts
init_limits();
var Background = class {
  /** How often the client has fallen asleep. */
  sleeps = 0;
  isAsleep = false;
  #hooks;
  /** Set while the client sends its last requests. */
  #leaving;
  constructor(hooks) {
    this.#hooks = hooks;
  }
  inFront(isInFront) {
    if (isInFront) {
      this.cancel();
      this.isAsleep = false;
      return this.#hooks.wake();
    }
    if (this.isAsleep || this.#leaving !== void 0) return;
    const leaving = this.#leaving = { end: Date.now() + BACKGROUND_MS, timer: setTimeout(() => this.#sleep(), BACKGROUND_MS) };
    void this.#hooks.flush().then(() => this.#leaving === leaving && this.#sleep());
  }
  /** Falls asleep if the time for the last requests is over. */
  checkTime() {
    if (this.#leaving !== void 0 && Date.now() >= this.#leaving.end) this.#sleep();
  }
  /** Does not fall asleep. */
  cancel() {
    clearTimeout(this.#leaving?.timer);
    this.#leaving = void 0;
  }
  #sleep() {
    this.cancel();
    this.sleeps++;
    this.isAsleep = true;
    this.#hooks.sleep();
  }
};

// src/client.ts
init_backoff();
init_summary();

// src/carriers.ts
init_errors();
init_limits();
var CLOSE = 2147483648;
var BROKEN = 1006;
var ByteSocket = class {
  binaryType = "arraybuffer";
  onopen = null;
  onmessage = null;
  onclose = null;
  onerror = null;
  #rest = new Uint8Array();
  #ended = false;
  constructor() {
    queueMicrotask(() => void this.run().then(
      () => this.end(BROKEN, "the server ended the connection"),
      (error) => this.end(BROKEN, asError(error).message)
    ));
  }
  get ended() {
    return this.#ended;
  }
  opened() {
    this.onopen?.(void 0);
  }
  receive(chunk) {
    let bytes2 = this.#rest.length === 0 ? chunk : concat([this.#rest, chunk]);
    while (!this.#ended && bytes2.length >= 4) {
      const view = new DataView(bytes2.buffer, bytes2.byteOffset);
      const size = view.getUint32(0);
      const length = size % CLOSE;
      if (length > 2 * FRAME_MAX) throw new TypeError(`the server announced a message of ${length} bytes`);
      if (bytes2.length < 4 + length) break;
      const message = bytes2.slice(4, 4 + length);
      bytes2 = bytes2.subarray(4 + length);
      if (size >= CLOSE) this.end(view.getUint16(4), new TextDecoder().decode(message.subarray(2)));
      else if (length > 0) this.message(message);
    }
    this.#rest = bytes2;
  }
  message(message) {
    this.onmessage?.({ data: message.buffer });
  }
  async receiveAll(stream) {
    const reader = stream.getReader();
    for (; ; ) {
      const { value, done: done2 } = await reader.read();
      if (done2 || this.#ended) return;
      this.receive(value);
    }
  }
  end(code, reason) {
    if (this.#ended) return;
    this.#ended = true;
    this.disconnect();
    this.onclose?.({ code, reason });
  }
  send(data) {
    const bytes2 = new Uint8Array(4 + data.length);
    new DataView(bytes2.buffer).setUint32(0, data.length);
    bytes2.set(data, 4);
    this.write(bytes2);
  }
  close() {
    this.end(1e3, "");
  }
};
function concat(parts) {
  const all = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}
var WebTransportSocket = class extends ByteSocket {
  #transport;
  #writer;
  constructor(transport) {
    super();
    this.#transport = transport;
  }
  async run() {
    await this.#transport.ready;
    const { readable, writable } = await this.#transport.createBidirectionalStream();
    this.#writer = writable.getWriter();
    this.opened();
    await this.receiveAll(readable);
  }
  write(bytes2) {
    this.#writer?.write(bytes2).catch(() => {
    });
  }
  disconnect() {
    const close = () => {
      try {
        this.#transport.close();
      } catch {
      }
    };
    if (this.#writer === void 0) close();
    else this.#writer.close().then(close, close);
  }
};
var HttpSocket = class extends ByteSocket {
  #url;
  #abort = new AbortController();
  /** Address of the session, which the server tells first. */
  #session;
  #queue = [];
  #sending = false;
  constructor(url) {
    super();
    this.#url = url;
  }
  async run() {
    const held = new AbortController();
    const stop = () => held.abort();
    this.#abort.signal.addEventListener("abort", stop);
    const timer = setTimeout(stop, HTTP_STREAM_MS);
    try {
      const response = await this.#fetch("", { method: "POST", signal: held.signal });
      const reader = response.body.getReader();
      for (; ; ) {
        const { value, done: done2 } = await reader.read();
        if (done2 || this.ended) return;
        this.receive(value);
        if (this.#session !== void 0) clearTimeout(timer);
      }
    } catch (error) {
      if (this.#session !== void 0 || !held.signal.aborted || this.ended) throw error;
    } finally {
      clearTimeout(timer);
    }
    await this.#poll();
  }
  async #poll() {
    const { signal } = this.#abort;
    const bytes2 = async (response) => new Uint8Array(await response.arrayBuffer());
    this.receive(await bytes2(await this.#fetch("?poll", { method: "POST", signal })));
    while (!this.ended) this.receive(await bytes2(await this.#fetch(`/${this.#session}`, { signal })));
  }
  async #fetch(path, options) {
    const response = await fetch(this.#url + path, { ...options, cache: "no-store" }).catch((error) => {
      const { cause } = error;
      throw cause instanceof Error && cause.message !== "" ? cause : error;
    });
    if (!response.ok) throw new Error(`${response.status} ${response.statusText}`.trim());
    return response;
  }
  message(message) {
    if (this.#session !== void 0) return super.message(message);
    this.#session = new TextDecoder().decode(message);
    this.opened();
  }
  write(bytes2) {
    this.#queue.push(bytes2);
    if (!this.#sending) void this.#send();
  }
  async #send() {
    this.#sending = true;
    try {
      while (this.#queue.length > 0) {
        let [count, size] = [1, this.#queue[0]?.length ?? 0];
        while (count < this.#queue.length && (size += this.#queue[count]?.length ?? 0) <= FRAME_MAX) count++;
        const body = concat(this.#queue.splice(0, count));
        await this.#fetch(`/${this.#session}`, { method: "POST", body, keepalive: size < 1e4 });
      }
    } catch (error) {
      this.end(BROKEN, asError(error).message);
    } finally {
      this.#sending = false;
    }
  }
  disconnect() {
    this.#abort.abort();
  }
};
function carrierSocket(carrier, WebSocket) {
  const at = (url, path) => url.replace(/^ws/, "http").replace(/\/v1\/ws$/, path);
  switch (carrier) {
    case "websocket":
      return WebSocket;
    case "webtransport":
      return "WebTransport" in globalThis ? class extends WebTransportSocket {
        constructor(url) {
          super(new WebTransport(at(url, "/v1/wt")));
        }
      } : void 0;
    case "http":
      return class extends HttpSocket {
        constructor(url) {
          super(at(url, "/v1/stream"));
        }
      };
  }
}
async function carrierSockets(carriers, webSocket) {
  const WebSocket = carriers.includes("websocket") ? await webSocket() : void 0;
  const sockets = carriers.flatMap((carrier) => carrierSocket(carrier, WebSocket) ?? []);
  if (sockets.length > 0) return sockets;
  throw new FolkmootError(LocalCode.Closed, "no_carrier", `this platform has none of the carriers ${carriers.join(", ")}`, false);
}

// src/edges.ts
init_esm();
init_client_pb();
init_limits();
var OPEN_ROUND_TRIPS = 3;
var MEASUREMENTS = 3;
var EdgeList = class {
  /** Whether nodes recommend others to this client. */
  follows;
  #configured;
  #url;
  #key;
  #platform;
  #order;
  constructor(urls, cluster, platform) {
    this.#platform = platform;
    this.follows = cluster !== void 0;
    this.#url = typeof cluster === "function" ? cluster : (edge) => `wss://${edge?.address ?? withPort(cluster ?? "")}/v1/ws`;
    this.#key = typeof cluster === "string" ? `folkmoot edges of ${cluster}` : void 0;
    this.#configured = this.follows ? [this.#url(), ...urls] : urls;
    if (this.#configured.length === 0) throw new TypeError("name the `cluster`, or at least one address in `urls`");
    this.#order = this.#with(this.#key === void 0 ? [] : recall(platform, this.#key));
  }
  /** The address to try next. */
  get first() {
    return this.#order[0];
  }
  /** Number of addresses. */
  get count() {
    return this.#order.length;
  }
  /** Tries another address next. */
  firstFailed() {
    this.#order.push(this.#order.shift());
  }
  /** Tries these nodes first from now on, and after a restart of the application. */
  recommend(edges) {
    if (!this.follows || edges.length === 0) return;
    const urls = edges.map((edge) => this.#url(edge));
    this.#order = this.#with(urls);
    if (this.#key !== void 0) remember(this.#platform, this.#key, urls);
  }
  url(edge) {
    return this.#url(edge);
  }
  #with(first) {
    return [.../* @__PURE__ */ new Set([...first, ...this.#configured])];
  }
};
function remember(platform, key, list) {
  try {
    platform.values?.setItem(key, JSON.stringify(list));
  } catch {
  }
}
function recall(platform, key) {
  try {
    const list = JSON.parse(platform.values?.getItem(key) ?? "[]");
    return Array.isArray(list) ? list.filter((item) => typeof item === "string") : [];
  } catch {
    return [];
  }
}
function withPort(name) {
  return /:\d+$/.test(name) ? name : `${name}:${DEFAULT_PORT}`;
}
var EdgeFinder = class {
  #list;
  #random;
  #found;
  /** What this client measured last, for the next node that asks. */
  #roundTrips = { taken: 0, values: [] };
  /** Until this time, the client follows no recommendation. Nodes that contradict each other do not send it to and fro. */
  #staysUntil = 0;
  #look = () => {
  };
  /** `found` receives the recommended nodes, the best one first. */
  constructor(list, random, found) {
    this.#list = list;
    this.#random = random;
    this.#found = found;
  }
  /** Looks again now, because the device may be in another network. There, another node may be nearer. */
  look() {
    this.#roundTrips.taken = 0;
    this.#staysUntil = 0;
    this.#look();
  }
  /** Resolves with the address of a nearer node if there is one. Otherwise it stays pending. */
  async nearer(session, Socket) {
    const { node } = session.welcome;
    let edges = session.welcome.edges;
    let measured = false;
    while (edges !== void 0 && session.alive) {
      this.#list.recommend(edges.edges);
      this.#found(edges.edges);
      if (edges.measure && !measured && Date.now() < this.#roundTrips.taken + STAY_MS) {
        measured = true;
        edges = await find(session, this.#roundTrips.values);
        continue;
      }
      await pause(session, this.#random() * LOOK_SPREAD_MS);
      const first = edges.edges[0];
      if (edges.measure && !measured) {
        measured = true;
        edges = await this.#report(session, edges, Socket);
      } else if (first !== void 0 && first.node !== node && Date.now() >= this.#staysUntil) {
        this.#staysUntil = Date.now() + STAY_MS;
        return this.#list.url(first);
      } else {
        await pause(session, STAY_MS, new Promise((resolve) => this.#look = resolve));
        measured = false;
        edges = await find(session, []);
      }
    }
    return new Promise(() => {
    });
  }
  async #report(session, edges, Socket) {
    const { node } = session.welcome;
    const values = [];
    const measure2 = (edge, time) => shortest(session, edge, time).then((value) => values.push(value), () => {
    });
    await measure2(node, async () => {
      const start = performance.now();
      await session.request({ case: "ping", value: create(PingSchema) }, "pong");
      return performance.now() - start;
    });
    for (const edge of edges.edges) {
      if (edge.node !== node) await measure2(edge.node, () => timeToOpen(Socket, this.#list.url(edge)));
    }
    if (session.alive) this.#roundTrips = { taken: Date.now(), values };
    return find(session, values);
  }
};
async function shortest(session, node, measure2) {
  let ms = Infinity;
  for (let turn = 0; turn < MEASUREMENTS; turn++) {
    if (!session.alive) throw await session.ended;
    ms = Math.min(ms, await measure2());
  }
  return create(RoundTripSchema, { node, ms: Math.max(1, Math.round(ms)) });
}
async function find(session, roundTrips) {
  const value = create(FindEdgesSchema, { roundTrips });
  return session.request({ case: "findEdges", value }, "edges").catch(() => void 0);
}
async function pause(session, ms, until) {
  let timer;
  const time = new Promise((resolve) => timer = setTimeout(resolve, ms));
  await Promise.race([session.ended, time, ...until === void 0 ? [] : [until]]);
  clearTimeout(timer);
}
async function timeToOpen(Socket, url) {
  const start = performance.now();
  const socket = new Socket(url);
  let timer;
  try {
    return await new Promise((resolve, reject) => {
      timer = setTimeout(reject, CONNECT_DEADLINE_MS);
      socket.onopen = () => resolve((performance.now() - start) / OPEN_ROUND_TRIPS);
      socket.onclose = socket.onerror = reject;
    });
  } finally {
    clearTimeout(timer);
    socket.close();
  }
}

// src/contacts.ts
init_esm();
init_emitter();
init_errors();

// src/first_page.ts
var FirstPage = class {
  #asked;
  #answer;
  /** Returns the request for Hello. */
  ask(since) {
    this.#asked = since;
    return { since };
  }
  /** Keeps the page of Welcome. Undefined: there is none, or changes after it may have been missed. */
  keep(page) {
    this.#answer = { since: this.#asked, page };
  }
  /** Returns the page once, if it has the changes since this time. */
  take(since) {
    const answer = this.#answer;
    this.#answer = void 0;
    return answer?.since === since ? answer.page : void 0;
  }
};

// src/contacts.ts
init_contacts_pb();
init_ids();
init_limits();

// src/presence.ts
init_esm();
init_backoff();
init_errors();
init_client_pb();
init_ids();
init_limits();
var PresenceWatch = class {
  #group;
  #random;
  #changed;
  #users = [];
  #people = /* @__PURE__ */ new Map();
  #session;
  /** Use `Group.presence` instead. */
  constructor(group, random, changed3) {
    this.#group = group;
    this.#random = random;
    this.#changed = changed3;
  }
  /** The watched users who are online, by user id. Empty while disconnected. */
  get people() {
    return this.#people;
  }
  /**
   * Watches these members, and no longer the previous ones. Watch the members on screen: at most 500 in all groups
   * together. Ids after the first 500, and those of other users, are ignored. A user who was added by a moderator, or
   * who was sent a direct message, shows as online only after their first message in the group.
   */
  watch(users) {
    const wanted = [...new Set(users)].slice(0, WATCHED_USERS).sort();
    if (wanted.length === this.#users.length && wanted.every((user, at) => user === this.#users[at])) return;
    this.#users = wanted;
    const kept = new Set(wanted);
    for (const user of [...this.#people.keys()]) if (!kept.has(user)) this.#people.delete(user);
    void this.#ask();
  }
  /**
   * Shows others that this user is typing, for six seconds. Call it about every four seconds while the user types.
   * Rejects in groups with more than 200 members. You need not await or catch it.
   */
  typing() {
    return ignorable(this.#type(false));
  }
  /** Shows others that this user has stopped typing. After a message, this is not necessary. */
  stopped() {
    return ignorable(this.#type(true));
  }
  /** @internal Uses a session in which the group is active. */
  attach(session) {
    this.#session = session;
    if (this.#users.length > 0) void this.#ask();
  }
  /** @internal */
  detach() {
    this.#session = void 0;
    if (this.#people.size === 0) return;
    this.#people.clear();
    this.#changed();
  }
  /** @internal Takes an update from the server. */
  told(presences) {
    presences.users.forEach((one) => this.#tell(one));
    this.#changed();
  }
  #tell({ user, online, typing }) {
    const id = userIdText(user);
    if (online && this.#users.includes(id)) this.#people.set(id, { user: id, online, typing });
    else this.#people.delete(id);
  }
  async #ask() {
    const [session, users] = [this.#session, this.#users];
    if (session === void 0) return;
    const value = create(WatchPresenceSchema, { group: this.#group, users: users.map(userIdBytes) });
    for (let attempt2 = 0; this.#session === session && this.#users === users; attempt2++) {
      try {
        const answer = await session.request({ case: "watchPresence", value }, "presences");
        if (this.#session === session && this.#users === users) this.told(answer);
        return;
      } catch (thrown) {
        const error = asError(thrown);
        if (!error.temporary || error.code === LocalCode.Disconnected) return;
        const ms = Math.max(error.retryAfterMs, fullJitter(attempt2, this.#random));
        await new Promise((resolve) => setTimeout(resolve, ms));
      }
    }
  }
  async #type(stopped) {
    if (this.#session === void 0) throw disconnected("not connected now");
    const value = create(TypingSchema, { group: this.#group, stopped });
    await this.#session.request({ case: "typing", value }, "ok");
  }
};

// src/contacts.ts
var DOUBTED = hlcText(0n);
var RELATIONS = {
  [0 /* NONE */]: "none",
  [1 /* FRIEND */]: "friend",
  [2 /* ASKED */]: "asked",
  [3 /* ASKS */]: "asks"
};
function knownOf({ user, state, name, remark, text, hlc: hlc2, blocked, untilMs, changed: changed3, invitations: all }) {
  const relation = RELATIONS[state] ?? "none";
  const invitations = all.map((one) => ({ group: groupIdText(one.group), name: one.name, until: Number(one.untilMs) }));
  const shown2 = { user: userIdText(user), relation, name, remark, text, askedAt: hlcMillis(hlc2), blocked, invitations };
  return { shown: shown2, until: Number(untilMs), changed: hlcText(changed3) };
}
function current({ shown: shown2, until }, now) {
  const invitations = (shown2.invitations ?? []).filter((one) => one.until > now);
  const isOver = shown2.relation.startsWith("ask") && until < now;
  return { ...shown2, invitations, ...isOver && { relation: "none", text: "" } };
}
var stranger = (user) => ({ user, relation: "none", name: "", remark: "", text: "", askedAt: 0, blocked: false, invitations: [] });
var Contacts = class extends Emitter {
  #store;
  #random;
  #known = /* @__PURE__ */ new Map();
  #list = [];
  #since = 0n;
  #first = new FirstPage();
  /** The clock by which requests and invitations end: that of the last session. */
  #now = () => Date.now();
  #card;
  #session;
  #presence;
  #watched = [];
  #own;
  #restored;
  #asking = false;
  /** Changes may have been missed. */
  #stale = true;
  /** The server may have lost changes. */
  #isDoubted = false;
  /** `Folkmoot` makes it. */
  constructor(store, random) {
    super();
    this.#store = store;
    this.#random = random;
  }
  /** The contacts, in no particular order. The client asks for them when this is first read. */
  get list() {
    this.#use();
    return this.#list;
  }
  /** The contact with a user. Its relation is `none` if nothing is known. */
  get(user) {
    this.#use();
    const known = this.#known.get(user);
    return known === void 0 ? stranger(user) : current(known, this.#now());
  }
  /** The watched friends and colleagues who are online, by user id. Empty while disconnected. */
  get online() {
    const people = [...this.#presence?.people.keys() ?? []];
    const isTeam = this.#session?.welcome.team !== void 0;
    return new Set(people.filter((user) => isTeam ? !this.get(user).blocked : this.get(user).relation === "friend"));
  }
  /** What this user has set with `setCard`. Undefined until the client knows it. */
  get card() {
    this.#use();
    return this.#card;
  }
  /** @internal */
  watch(users) {
    this.#watched = [...users];
    this.#presence?.watch(this.#watched);
  }
  /** @internal Asks for what has changed, because changes may have been missed. `first`: the first page, from Welcome. */
  refresh(first) {
    this.#first.keep(this.#isDoubted ? void 0 : first);
    this.#stale = true;
    if (this.#restored !== void 0) void this.#ask();
  }
  /** @internal Replaces the contacts with those that the server has, even with older ones. */
  readAgain() {
    this.#isDoubted = true;
    if (this.#store !== void 0) this.#use();
    this.refresh();
  }
  /** @internal Resolves when the client has the contacts of the store, if they are in use. */
  get restored() {
    return this.#restored;
  }
  /** @internal Returns what Hello asks for. */
  asking() {
    return this.#restored === void 0 || this.#isDoubted ? void 0 : this.#first.ask(this.#since);
  }
  /** @internal A session began. */
  attach(session) {
    const { user } = session.welcome;
    this.#session = session;
    this.#now = () => session.now();
    if (user.length === 0) return;
    if (this.#own === void 0) {
      this.#own = selfGroupBytes(user);
      this.#presence = new PresenceWatch(this.#own, this.#random, () => this.emit("change", this.#list));
      this.#presence.watch(this.#watched);
    }
    this.#presence?.attach(session);
    this.refresh(session.welcome.contacts);
  }
  /** @internal The session ended. */
  detach() {
    this.#session = void 0;
    this.#presence?.detach();
  }
  /** @internal Takes what the server sent without a request. Returns whether it was for the contacts. */
  push(body) {
    if (body.case === "contactsChanged") {
      this.told(body.value);
      return true;
    }
    const isOwn = (group) => this.#own !== void 0 && sameBytes(group, this.#own);
    if (body.case === "presenceChanged" && isOwn(body.value.group)) this.#presence?.told(body.value);
    else if (body.case === "gap" && isOwn(body.value.group)) this.refresh();
    else return false;
    return true;
  }
  /** @internal Takes contacts from the server. */
  told({ contacts }) {
    this.#update(contacts.map(knownOf));
    this.#keep();
  }
  /** Reads the store, and asks the server. */
  #use() {
    if (this.#restored !== void 0) return;
    this.#restored = this.#restore();
    void this.#restored.then(() => this.#ask());
  }
  async #restore() {
    const kept = await this.#store?.contacts();
    if (kept === void 0) return;
    const { since, card, known } = JSON.parse(kept);
    this.#since = BigInt(`0x${since}`);
    this.#card ??= card;
    this.#update(known);
  }
  async #ask() {
    await this.#restored;
    if (this.#asking) return;
    this.#asking = true;
    try {
      while (this.#stale && this.#session !== void 0) {
        this.#stale = false;
        try {
          await this.#askAll(this.#session);
        } catch (thrown) {
          const error = asError(thrown);
          this.#stale = true;
          if (!error.temporary || error.code === LocalCode.Disconnected) return;
          await new Promise((resolve) => setTimeout(resolve, Math.max(error.retryAfterMs, LIST_RETRY_MS)));
        }
      }
    } finally {
      this.#asking = false;
    }
  }
  async #askAll(session) {
    if (this.#isDoubted) {
      this.#isDoubted = false;
      this.#since = 0n;
      for (const [user, known] of this.#known) this.#known.set(user, { ...known, changed: DOUBTED });
    }
    let [page, latest] = [new Uint8Array(), this.#since];
    for (let pages = 0; pages < LIST_PAGES; pages++) {
      const value = create(GetContactsSchema, { since: this.#since, page });
      const first = pages === 0 ? this.#first.take(this.#since) : void 0;
      const answer = first ?? await session.request({ case: "getContacts", value }, "contacts");
      if (answer.card !== void 0) {
        const { name, unlisted = false, friendsOnly = false } = answer.card;
        this.#card = { name, unlisted, friendsOnly };
      }
      if (answer.since > latest) latest = answer.since;
      this.#update(answer.contacts.map(knownOf));
      page = answer.next;
      if (page.length === 0) break;
    }
    const lost = [...this.#known].filter(([, { changed: changed3 }]) => changed3 === DOUBTED);
    for (const [user] of lost) this.#known.delete(user);
    if (lost.length > 0) this.#update([]);
    this.#since = latest;
    this.#keep();
  }
  #keep() {
    const kept = { since: hlcText(this.#since), card: this.#card, known: [...this.#known.values()] };
    void this.#store?.keepContacts(JSON.stringify(kept));
  }
  /** An answer can be older than a push. */
  #update(contacts) {
    for (const one of contacts) {
      const known = this.#known.get(one.shown.user);
      if (known === void 0 || known.changed < one.changed) this.#known.set(one.shown.user, one);
    }
    this.#list = [...this.#known.values()].map((known) => current(known, this.#now())).filter(({ relation, blocked, remark, invitations }) => relation !== "none" || blocked || remark !== "" || invitations.length > 0);
    this.emit("change", this.#list);
  }
};

// src/conversations.ts
init_esm();
init_app_data();
init_conversation_types();
init_emitter();
init_errors();
init_client_pb();
init_ids();
init_limits();

// src/marked_counts.ts
init_errors();
init_ids();
init_limits();
init_messages();
var PARALLEL_GROUPS = 4;
var MarkedCounts = class {
  #session;
  #changed;
  #marks = /* @__PURE__ */ new Map();
  #asking = 0;
  constructor(session, changed3) {
    this.#session = session;
    this.#changed = changed3;
  }
  /** What does not count for the marked `seq`. If it is not known yet, this asks a server. */
  uncounted(group, seq) {
    const known = this.#marks.get(group);
    if (known?.seq === seq) return known?.uncounted;
    this.#marks.delete(group);
    const session = this.#session();
    if (seq !== void 0 && session !== void 0 && this.#asking < PARALLEL_GROUPS)
      void this.#ask(session, group, seq);
    return void 0;
  }
  async #ask(session, group, seq) {
    const mark = { seq };
    this.#marks.set(group, mark);
    this.#asking++;
    try {
      const seqs2 = Array.from({ length: MESSAGES_AT_ONCE }, (_, at) => seq + at);
      const messages = await readMessages(session, groupIdBytes(group), seqs2);
      const me = userIdText(session.welcome.user);
      const skipped = messages.filter(({ entry: entry2, sender, recalled }) => entry2.header.countable && (sender === me || recalled)).map((message) => message.seq);
      const entry = messages[0]?.entry;
      const isReply3 = messages[0]?.thread !== void 0 && !messages[0].alsoInGroup;
      if (entry?.seq === seq && !isReply3)
        mark.uncounted = { before: entry.count - Number(entry.header.countable), skipped };
    } catch (error) {
      if (asError(error).temporary || !session.alive) this.#marks.delete(group);
      return;
    } finally {
      this.#asking--;
    }
    this.#changed();
  }
};

// src/conversations.ts
init_opened();
init_own_values();

// src/settings.ts
init_esm();
init_client_pb();
init_ids();
var LEVELS = ["default", "all", "mentions", "nothing"];
var notifyAbout = (level) => LEVELS[level] ?? "default";
var Settings = class {
  #group;
  #hooks;
  #own;
  /** Timestamp of the latest settings from the server. */
  #hlc = -1n;
  #last = Promise.resolve();
  /** `Group` makes it. */
  constructor(group, hooks) {
    this.#group = group;
    this.#hooks = hooks;
  }
  /** Changes some settings. The calls follow each other, because each request contains all settings. */
  set(wanted) {
    const done2 = this.#last.then(() => this.#set(wanted));
    this.#last = done2.catch(() => {
    });
    return done2;
  }
  /** Takes the settings in the user's member row. */
  saw(self) {
    if (self === void 0 || self.hlc <= this.#hlc) return;
    this.#hlc = self.hlc;
    this.#know({ muted: self.muted, notify: notifyAbout(self.notify), pinned: self.pinned, hidden: self.hidden });
  }
  /** Takes changed rows of the group. `user` is the id of this user. */
  rows(rows, user) {
    for (const { key, value } of rows) {
      if (value.case === "member" && key.length === 17 && userIdText(key.subarray(1)) === user) this.saw(value.value.self);
    }
  }
  async #set(wanted) {
    const session = this.#hooks.session();
    if (this.#own === void 0) await this.#hooks.read();
    const own = {
      muted: wanted.muted ?? this.#own?.muted ?? false,
      notify: wanted.notify ?? this.#own?.notify ?? "default",
      pinned: wanted.pinned ?? this.#own?.pinned ?? false,
      hidden: wanted.hidden ?? this.#own?.hidden ?? false
    };
    await session.request({ case: "updateSelf", value: create(UpdateSelfSchema, { group: this.#group, self: { ...own, notify: LEVELS.indexOf(own.notify) } }) }, "ok");
    this.#know(own);
  }
  #know(own) {
    this.#own = own;
    this.#hooks.changed(own);
  }
};

// src/conversations.ts
init_thread_marks();
var CURSOR_LAG_MS = 3e3;
var userText2 = (id) => id.length === 0 ? "" : userIdText(id);
function knownOf2(summary) {
  const { name, peer, picture, unread, mentions, applicants, head, last, muted, notify, pinned, hidden } = summary;
  const unreadable2 = last?.entry && openings.get(last.change ?? last.entry)?.unreadable;
  return {
    shown: {
      group: groupIdText(summary.group),
      name,
      peer: userText2(peer) || void 0,
      unread: Number(unread),
      mentions: Number(mentions),
      applicants,
      muted,
      notify: notifyAbout(notify),
      pinned,
      hidden,
      picture: picture.length === 0 ? void 0 : objectIdText(picture),
      data: dataFromWire(summary.data),
      mentionsAll: Number(summary.atAll),
      threads: summary.threads,
      threadMentions: summary.threadMentions,
      ...summary.members > 0 && { memberCount: summary.members },
      headSeq: head && Number(head.seq),
      ...head?.archived && { hasArchive: true },
      ...isEncrypted(summary.group) && { waits: summary.waits },
      last: last && {
        seq: Number(last.seq),
        sender: userText2(last.sender),
        nick: last.nick,
        time: hlcMillis(last.hlc),
        text: last.text,
        recalled: last.recalled,
        ...unreadable2 && { unreadable: unreadable2 }
      }
    },
    time: hlcText(last?.hlc ?? head?.hlc ?? 0n),
    count: Number(head?.count ?? 0),
    expires: Number(last?.eraseAtMs ?? 0),
    editMentions: summary.editMentions,
    readTo: head && Number(summary.cursor?.seq ?? 0)
  };
}
function conversationOf({ shown: shown2, count, time, editMentions = 0 }, own, cursor, unsent) {
  const { group, peer, picture, data, last, applicants = 0, notify = "default" } = shown2;
  const [kept, read2] = [own.get(group), cursor?.count ?? 0];
  const unread = Math.min(shown2.unread, Math.max(0, count - read2 - hiddenUnread(kept, read2)));
  const hasReadAll = cursor !== void 0 && cursor.seq >= (shown2.headSeq ?? 0);
  const mentions = Math.min(unread, shown2.mentions - editMentions) + (hasReadAll ? 0 : editMentions);
  const mutedUntil = kept.mutedUntil > own.now() ? kept.mutedUntil : void 0;
  return {
    ...shown2,
    peer,
    picture,
    data,
    applicants,
    notify,
    unread,
    mentions,
    draft: own.draft(group) || void 0,
    last: last && isHidden2(kept, last.seq) ? void 0 : last,
    muted: shown2.muted || mutedUntil !== void 0,
    mutedUntil,
    mentionsAll: Math.min(unread, shown2.mentionsAll ?? 0),
    folder: kept.folder || void 0,
    markedUnread: kept.markedUnread ?? false,
    unreadFrom: kept.markedUnread ? kept.unreadFrom : void 0,
    threads: shown2.threads ?? 0,
    threadMentions: shown2.threadMentions ?? 0,
    unsent,
    headSeq: shown2.headSeq,
    isEmpty: shown2.headSeq !== void 0 && count === 0 && last === void 0,
    changedAt: hlcMillis(BigInt(`0x${time}`)) || void 0
  };
}
function inOrder(a, b) {
  if (a.shown.pinned !== b.shown.pinned) return a.shown.pinned ? -1 : 1;
  return a.time > b.time ? -1 : 1;
}
var Conversations = class extends Emitter {
  #session;
  #store;
  #own;
  /** Returns what an open group knows, if the client can compute its row. */
  #logOf;
  #groups = /* @__PURE__ */ new Map();
  /** How far the user has read in open groups. Answers of the server can be older. */
  #read = /* @__PURE__ */ new Map();
  /** The timers of `#recount`. */
  #recounts = /* @__PURE__ */ new Map();
  #unsent = /* @__PURE__ */ new Map();
  #marked = new MarkedCounts(() => this.#session(), () => this.#show());
  #list = [];
  /** The groups to ask for. */
  #stale = /* @__PURE__ */ new Set();
  /** The open groups whose rows to compute, and whether the user has deleted other messages there. */
  #news = /* @__PURE__ */ new Map();
  #advanced;
  #restored;
  #allStale = true;
  #running = false;
  #loaded = false;
  #withheld = 0;
  #blocked = [];
  #answered;
  #expiry;
  /** `Folkmoot` makes it. */
  constructor(session, store, own, logOf = () => void 0) {
    super();
    this.#logOf = logOf;
    this.#session = session;
    this.#store = store;
    this.#own = own;
    this.#restored = this.#restore().then(() => this.#kick());
  }
  /** The conversations: the pinned ones first, and then the one with the newest message. */
  get list() {
    return this.#list;
  }
  /** Whether the client has the whole list, from the store or from a server. Until then, an empty `list` means "loading". */
  get loaded() {
    return this.#loaded;
  }
  /** Number of encrypted conversations that the list lacks, because this client has no `encryption`. 0 until a server has answered. */
  get withheld() {
    return this.#withheld;
  }
  /** @internal The server has another history of a group: the last line and the read position may no longer exist. */
  replaced(group) {
    const known = this.#groups.get(group);
    if (known !== void 0) this.#groups.set(group, { ...known, shown: { ...known.shown, last: void 0 } });
    this.dropRead(group);
  }
  /** @internal The server does not have the read position that the list shows. */
  dropRead(group) {
    this.#read.delete(group);
    this.touch(group);
  }
  /** @internal Asks for the whole list again, because changes may have been missed. */
  refresh() {
    this.#allStale = true;
    this.#kick();
  }
  /** @internal The user blocks these users now. That changes which mentions and replies count. */
  blocked(users) {
    const before = this.#blocked;
    this.#blocked = users;
    if (before.some((user) => !users.includes(user))) this.refresh();
    if (users.length === before.length) return;
    for (const { group, mentions, threads } of this.#list) if (mentions > 0 || threads) this.touch(group);
  }
  /** @internal Resolves when the list that the client is reading has ended: the store keeps only a whole one. */
  async flush() {
    await this.#answered?.catch(() => {
    });
  }
  /** @internal A group has news. */
  touch(group) {
    this.#stale.add(group);
    this.#kick();
  }
  /** @internal An open group has news. The client asks only if it cannot compute the row. */
  advance(group, hidden = false) {
    this.#news.set(group, hidden || this.#news.get(group) === true);
    this.#kick();
  }
  /** Returns false if only a server knows the row. */
  #compute(group) {
    const known = this.#groups.get(group);
    const log = known && this.#logOf(group);
    const now = log && this.#advanced?.(known, log, this.#own.get(group), this.#own.now());
    if (now !== void 0) this.#groups.set(group, now);
    return now !== void 0;
  }
  #takeNews() {
    let isChanged = false;
    for (const [group, hidden] of this.#news) {
      const known = this.#groups.get(group);
      if (hidden && known?.readTo !== void 0) this.#groups.set(group, { ...known, readTo: HIDDEN_CHANGED });
      if (this.#compute(group)) isChanged = true;
      else this.#stale.add(group);
    }
    this.#news.clear();
    if (isChanged) this.#show();
  }
  /** @internal The user is in an encrypted conversation. `readsAgain`: its last line may open now. */
  gotKeys(group, readsAgain) {
    if (readsAgain || this.#groups.get(group)?.shown.waits) this.touch(group);
  }
  /** @internal The user has read a group up to here. */
  read(group, cursor) {
    if ((this.#read.get(group)?.seq ?? 0) >= cursor.seq) return;
    this.#read.set(group, cursor);
    const hadUnread = this.#groups.get(group)?.shown.unread;
    this.#compute(group);
    if (this.#loaded && hadUnread) this.#keep();
    if (this.#groups.has(group)) this.#show();
    const left = this.#list.find((one) => one.group === group);
    if (left?.mentions || left?.mentionsAll) this.#recount(group);
  }
  /** Unless the unread rest is loaded, only the home knows its mentions. Asks it when it has stored the read position. */
  #recount(group) {
    clearTimeout(this.#recounts.get(group));
    const timer = setTimeout(() => {
      this.#recounts.delete(group);
      this.advance(group);
    }, CURSOR_LAG_MS);
    timer.unref?.();
    this.#recounts.set(group, timer);
  }
  /** @internal An open group has these threads now. Without a connection, only it knows what the user has read. */
  threads(group, followed) {
    const known = this.#groups.get(group);
    const counts = threadCounts(followed);
    if (known === void 0 || known.shown.threads === counts.threads && known.shown.threadMentions === counts.threadMentions) return;
    this.#groups.set(group, { ...known, shown: { ...known.shown, ...counts } });
    if (this.#loaded) this.#keep();
    this.#show();
  }
  /** @internal The outbox of a group has these messages. */
  outbox(group, outgoing) {
    const has = (wanted) => outgoing.some(({ state }) => state === wanted);
    const unsent = has("failed") ? "failed" : has("sending") ? "waiting" : void 0;
    if (this.#unsent.get(group) === unsent) return;
    if (unsent === void 0) this.#unsent.delete(group);
    else this.#unsent.set(group, unsent);
    if (this.#groups.has(group)) this.#show();
  }
  /** @internal Resolves when the list is loaded. Rejects if the current attempt fails. */
  async whenLoaded() {
    await this.#restored;
    if (!this.#loaded) await this.#answered;
  }
  /** @internal The user has other settings in a group. */
  set(group, own) {
    const known = this.#groups.get(group);
    if (known === void 0) return;
    const { shown: shown2 } = known;
    if (shown2.muted === own.muted && shown2.notify === own.notify && shown2.pinned === own.pinned && shown2.hidden === own.hidden) return;
    this.#groups.set(group, { ...known, shown: { ...shown2, ...own } });
    this.#show();
    setTimeout(() => this.touch(group), LIST_PAUSE_MS);
  }
  /** @internal The user keeps something else about a group. `hidden`: other messages are deleted. */
  kept(group, hidden) {
    if (hidden) this.advance(group, true);
    if (this.#groups.has(group)) this.#show();
  }
  async #restore() {
    const kept = await this.#store?.groups();
    if (kept === void 0 || this.#loaded || this.#groups.size > 0) return;
    this.#loaded = true;
    for (const known of JSON.parse(kept)) this.#groups.set(known.shown.group, known);
    this.#show();
  }
  /** Stores the list without what the user has read since the server's answer: the app may end before the next one. */
  #keep() {
    void this.#store?.keepGroups(JSON.stringify([...this.#groups.values()].map((known) => {
      const { shown: shown2, count } = known;
      const unread = Math.min(shown2.unread, Math.max(0, count - (this.#read.get(shown2.group)?.count ?? 0)));
      return { ...known, readTo: void 0, shown: { ...shown2, unread } };
    })));
  }
  #kick() {
    if (!this.#running) void this.#run();
  }
  async #run() {
    this.#running = true;
    try {
      for (; ; ) {
        const session = this.#session();
        if (session === void 0 || !this.#allStale && this.#stale.size + this.#news.size === 0) return;
        let pause4 = LIST_PAUSE_MS;
        try {
          if (this.#advanced === void 0 && [...this.#news.keys()].some(this.#logOf)) {
            this.#advanced = await Promise.resolve().then(() => (init_open_row(), open_row_exports)).then(({ advanced: advanced2 }) => advanced2, () => void 0);
          }
          if (!this.#allStale) this.#takeNews();
          if (this.#allStale || this.#stale.size > 0) await (this.#answered = this.#allStale ? this.#askAll(session) : this.#askStale(session));
          this.#keep();
        } catch (error) {
          if (asError(error).code === LocalCode.Disconnected) return;
          pause4 = LIST_RETRY_MS;
        }
        await new Promise((resolve) => setTimeout(resolve, pause4));
      }
    } finally {
      this.#running = false;
    }
  }
  async #askAll(session) {
    this.#allStale = false;
    this.#stale.clear();
    this.#news.clear();
    const gone = new Set(this.#groups.keys());
    let withheld = 0;
    try {
      let page = new Uint8Array();
      for (let pages = 0; pages < LIST_PAGES; pages++) {
        const answer = await this.#ask(session, page, []);
        this.#update(answer.groups, this.#groups);
        for (const { group } of answer.groups) gone.delete(groupIdText(group));
        withheld += answer.withheld;
        page = answer.next;
        if (page.length === 0) break;
      }
    } catch (error) {
      this.#allStale = true;
      throw error;
    }
    if (gone.size === 0 && this.#loaded && withheld === this.#withheld) return;
    this.#withheld = withheld;
    this.#loaded = true;
    for (const group of gone) this.#groups.delete(group);
    this.#show();
  }
  async #askStale(session) {
    const asked = [...this.#stale].slice(0, NAMED_GROUPS);
    for (const group of asked) this.#stale.delete(group);
    try {
      const { groups } = await this.#ask(session, new Uint8Array(), asked.map(groupIdBytes));
      if (!groups.every(({ group }) => asked.includes(groupIdText(group)))) {
        this.#allStale = true;
        return;
      }
      const before = new Map(this.#groups);
      for (const group of asked) this.#groups.delete(group);
      this.#update(groups, before);
    } catch (error) {
      for (const group of asked) this.#stale.add(group);
      throw error;
    }
  }
  #ask(session, page, groups) {
    const value = create(ListGroupsSchema, { page, groups, lastMessages: true, threads: true });
    return session.request({ case: "listGroups", value }, "groups");
  }
  /**
   * Adds groups. If the last message of one is missing, the one from `before` stays. If its head is missing too, the
   * home is unreachable, and the picture and the user's settings also stay.
   */
  #update(groups, before) {
    for (const summary of groups) {
      const now = knownOf2(summary);
      const { shown: shown2 } = now;
      const known = before.get(shown2.group);
      if (shown2.last !== void 0 || known === void 0) {
        this.#groups.set(shown2.group, now);
        continue;
      }
      const { last, picture, data, muted, notify, pinned, hidden } = known.shown;
      const kept = summary.head === void 0 ? { last, picture, data, muted, notify, pinned, hidden } : { last };
      this.#groups.set(shown2.group, { ...now, shown: { ...shown2, ...kept }, time: last === void 0 ? now.time : known.time, expires: known.expires ?? 0 });
    }
    for (const { group, head, threads, threadMentions } of groups) {
      const id = groupIdText(group);
      const log = head && this.#logOf(id);
      const counts = log?.threads && threadCounts(log.threads);
      if (counts && (counts.threads !== threads || counts.threadMentions !== threadMentions)) log?.refreshThreads();
      this.#compute(id);
    }
    this.#show();
  }
  /** Drops the last messages that have expired, also from the store, and waits for the next one. */
  #expire() {
    const now = this.#own.now();
    let [next, hasDropped] = [Infinity, false];
    for (const [group, known] of this.#groups) {
      if (!known.expires) continue;
      if (known.expires > now) {
        next = Math.min(next, known.expires - now, 6e4);
        continue;
      }
      this.#groups.set(group, { ...known, expires: 0, shown: { ...known.shown, last: void 0 } });
      hasDropped = true;
      if (this.#logOf(group) !== void 0) queueMicrotask(() => this.advance(group));
    }
    if (hasDropped && this.#loaded) this.#keep();
    clearTimeout(this.#expiry);
    if (next < Infinity) (this.#expiry = setTimeout(() => this.#show(), next)).unref?.();
  }
  #show() {
    this.#expire();
    this.#list = [...this.#groups.values()].sort(inOrder).map((known) => {
      const { group } = known.shown;
      const conversation = conversationOf(known, this.#own, this.#read.get(group), this.#unsent.get(group));
      const uncounted = this.#marked.uncounted(group, conversation.unreadFrom);
      if (uncounted === void 0) return conversation;
      const kept = this.#own.get(group);
      const skipped = uncounted.skipped.filter((seq) => !isHidden2(kept, seq)).length;
      return { ...conversation, markedCount: Math.max(1, known.count - uncounted.before - hiddenUnread(kept, uncounted.before) - skipped) };
    });
    this.emit("change", this.#list);
  }
};

// src/deferred.ts
init_esm();
init_backoff();
init_errors();
init_client_pb();
init_responses_pb();
init_ids();
init_limits();
var recallKey = (group, clientMsgId) => `${group} recall ${clientMsgId}`;
var keyOf2 = (change) => change.kind === "recall" ? recallKey(change.group, change.clientMsgId) : `${change.group} ${change.seq} ${change.kind === "mark" ? "" : change.emoji}`;
var markText = (group, seq) => JSON.stringify({ kind: "mark", group, seq });
var furtherMark = (one, other) => JSON.parse(one).seq > JSON.parse(other).seq ? one : other;
var Deferred = class {
  #store;
  #hooks;
  #items = /* @__PURE__ */ new Map();
  /** The read positions that this client has stored, by group. */
  #keptMarks = /* @__PURE__ */ new Map();
  #session;
  #sending;
  #failures = 0;
  #closed;
  /** `Folkmoot` makes it. */
  constructor(store, hooks) {
    this.#store = store;
    this.#hooks = hooks;
  }
  /** Takes over what earlier visits have left. */
  async restore() {
    const kept = await Promise.all([this.#store?.waiting("deferred"), this.#store?.waiting("mark")]);
    for (const text of kept.flatMap((texts) => texts ?? [])) {
      const change = JSON.parse(text);
      if (!this.#items.has(keyOf2(change))) void this.#add(change, true);
    }
  }
  /** Resolves when a server has accepted the reaction, or a later call has replaced it. */
  react(group, seq, emoji, on) {
    if (!Number.isSafeInteger(seq) || seq < 1) return Promise.reject(new TypeError("a message is named by its seq"));
    return this.#add({ kind: "reaction", group, seq, emoji, on });
  }
  /** Resolves when a server has accepted this read position. */
  markRead(group, seq) {
    return this.#add({ kind: "mark", group, seq });
  }
  /** Stores a read position for the next visit, unless another tab has stored a further one. */
  keepMark(group, seq) {
    const text = markText(group, seq);
    this.#keptMarks.set(group, seq);
    void this.#store?.keepWaiting("mark", group, text, { added: text, merge: furtherMark });
  }
  /** Deletes it from the store, unless a further one waits there. */
  forgetMark(group, seq) {
    if (this.#keptMarks.get(group) === seq) this.#keptMarks.delete(group);
    void this.#store?.deleteWaiting("mark", group, markText(group, seq));
  }
  /** The furthest read position that waits here; otherwise 0. */
  waitingMark(group) {
    const seqOf = ({ change }) => change.kind === "mark" && change.group === group ? change.seq : 0;
    return Math.max(0, ...[...this.#items.values()].map(seqOf));
  }
  /** The reactions that wait in a group. */
  reactions(group) {
    return [...this.#items.values()].flatMap(
      ({ change, done: done2 }) => change.kind === "reaction" && change.group === group ? [[change, done2]] : []
    );
  }
  /** Recalls the message with this id if it shows up in the log. */
  recall(group, id) {
    const change = { kind: "recall", group, clientMsgId: clientMsgIdText(id), time: Date.now(), seq: 0 };
    this.#addRecall(change);
  }
  /** The groups in which a cancelled message may still show up. */
  get watchedGroups() {
    return new Set([...this.#items.values()].flatMap(({ change }) => change.seq === 0 ? [change.group] : []));
  }
  /** Looks for cancelled messages among entries of a group. */
  findCancelled(group, me, entries) {
    if (this.#items.size === 0) return;
    for (const { sender, clientMsgId, seq } of entries) {
      if (sender === me && clientMsgId.length > 0) this.committed(group, clientMsgId, seq);
    }
  }
  /** A message of this user is in the log. If it was cancelled, its recall can leave. */
  committed(group, clientMsgId, seq) {
    const change = this.#items.get(recallKey(group, clientMsgIdText(clientMsgId)))?.change;
    if (change?.kind === "recall" && change.seq === 0 && seq > 0) this.#addRecall({ ...change, seq });
  }
  attach(session) {
    this.#session = session;
    for (const [key, { change }] of this.#items) {
      if (change.kind !== "recall" || change.seq > 0) continue;
      if (Date.now() - change.time < CANCELLED_WATCH_MS) continue;
      setTimeout(() => this.#endWatch(key, session), CANCELLED_LAST_LOOK_MS).unref?.();
    }
    this.#kick();
  }
  /** Resolves when the current session has sent what it can. */
  async flush() {
    await this.#sending;
  }
  /** In another history of a group, the seqs name other entries. */
  discard(group) {
    const error = closedError("the server has another history of this group");
    for (const [key, { change }] of this.#items) if (change.group === group && change.seq > 0) this.#end(key, error);
  }
  /** Gives up what this client has added: the store is another user's. */
  discardNew(why) {
    for (const [key, { isRestored }] of this.#items) if (!isRestored) this.#end(key, why);
    for (const [group, seq] of this.#keptMarks) this.forgetMark(group, seq);
  }
  /** Fails the open calls, and all further ones. The store keeps what waits for the next client. */
  close(why) {
    this.#closed = why;
    for (const item of this.#items.values()) item.settle(why);
    this.#items.clear();
  }
  #addRecall(recall2) {
    if (this.#closed === void 0) void this.#add(recall2).catch((error) => this.#notRecalled(recall2, asError(error)));
  }
  #notRecalled({ group }, error) {
    if (error.code !== LocalCode.Closed) this.#hooks.notRecalled(group, error);
  }
  #endWatch(key, session) {
    if (session.alive && this.#items.get(key)?.change.seq === 0) this.#end(key);
  }
  #add(change, isRestored = false) {
    const key = keyOf2(change);
    const replaced = this.#items.get(key);
    let settle;
    const done2 = new Promise((resolve, reject) => {
      settle = (error) => error ? reject(error) : resolve();
    });
    if (isRestored) done2.catch((error) => change.kind === "recall" && this.#notRecalled(change, asError(error)));
    if (this.#closed !== void 0) settle(this.#closed);
    else if (replaced === void 0 && !isRestored && this.#items.size >= DEFERRED_MAX) {
      settle(new FolkmootError(LocalCode.QueueFull, "queue_full", `${DEFERRED_MAX} changes are already waiting`, true));
    } else {
      replaced?.settle();
      this.#items.set(key, { change, isRestored, done: done2, settle });
      if (!isRestored && change.kind !== "mark") void this.#store?.keepWaiting("deferred", key, JSON.stringify(change));
      if (change.kind === "reaction") this.#hooks.reacted(change, done2);
      this.#kick();
    }
    return done2;
  }
  #end(key, error) {
    const item = this.#items.get(key);
    if (item === void 0) return;
    item.settle(error);
    this.#items.delete(key);
    const { change } = item;
    if (change.kind === "mark") this.forgetMark(change.group, change.seq);
    else void this.#store?.deleteWaiting("deferred", key, JSON.stringify(change));
  }
  /** Follows what other tabs have done with a reaction. It takes over a later one, because that tab may be closed. */
  async #followOtherTabs(key, item) {
    if (this.#store === void 0 || item.change.kind !== "reaction") return;
    const own = JSON.stringify(item.change);
    const latest = await this.#store.latestWaiting("deferred", key, own);
    if (latest === own || this.#items.get(key) !== item) return;
    if (latest === void 0) this.#end(key);
    else void this.#add(JSON.parse(latest), true);
  }
  #kick() {
    const ready = [...this.#items].filter(([, { change }]) => change.seq > 0);
    if (this.#sending !== void 0 || ready.length === 0 || !this.#session?.alive) return;
    this.#sending = this.#send(this.#session, ready).finally(() => {
      this.#sending = void 0;
      this.#kick();
    });
  }
  /** Tries each item once, so that a group whose home is unreachable holds up no other. */
  async #send(session, items) {
    let wait;
    for (const [key, item] of items) {
      await this.#followOtherTabs(key, item);
      if (this.#items.get(key) !== item) continue;
      const error = await transmit(session, item.change).then(() => void 0, asError);
      if (error !== void 0 && !session.alive) return;
      if (error !== void 0 && canSucceedLater(error)) wait = Math.max(wait ?? 0, error.retryAfterMs);
      else if (this.#items.get(key) === item) this.#end(key, error);
    }
    this.#failures = wait === void 0 ? 0 : this.#failures + 1;
    if (wait === void 0) return;
    const pause4 = Math.max(wait, fullJitter(this.#failures, this.#hooks.random));
    await new Promise((resolve) => setTimeout(resolve, pause4));
  }
};
async function transmit(session, change) {
  const group = groupIdBytes(change.group);
  if (change.kind === "recall") return act(session, group, 14 /* RECALL */, { target: change.seq });
  const seq = BigInt(change.seq);
  if (change.kind === "mark")
    return session.request({ case: "markRead", value: create(MarkReadSchema, { group, seq }) }, "ok");
  const value = create(ReactToSchema, { group, seq, emoji: change.emoji, remove: !change.on });
  return session.request({ case: "reactTo", value }, "ok");
}

// src/client.ts
init_emitter();
init_errors();

// src/faces.ts
init_ids();
init_limits();
var faceOf = ({ name, picture, erased: erased2 }) => ({
  name,
  picture: picture.length === 0 ? void 0 : objectIdText(picture),
  ...erased2 && { erased: erased2 }
});
var Faces = class {
  /** By user id. The one that has arrived last is at the end. */
  known = /* @__PURE__ */ new Map();
  #changed;
  constructor(changed3) {
    this.#changed = changed3;
  }
  take(people) {
    const changed3 = /* @__PURE__ */ new Map();
    for (const person of people) {
      const [user, face] = [userIdText(person.user), faceOf(person)];
      const before = this.known.get(user);
      const isSame = before?.name === face.name && before.picture === face.picture && before.erased === face.erased;
      if (!isSame) changed3.set(user, face);
      this.known.delete(user);
      this.known.set(user, isSame ? before : face);
    }
    for (const oldest of this.known.keys()) {
      if (this.known.size <= FACES_MAX) break;
      this.known.delete(oldest);
    }
    if (changed3.size > 0) this.#changed(changed3);
  }
};

// src/gate.ts
init_errors();
init_ids();
init_session();
var LISTS = /* @__PURE__ */ new Set(["listGroups", "getOwn", "search"]);
var WAITING_PUSHES = 2e3;
var Gate = class {
  #host;
  #engine;
  #loaded;
  /** The last waiting push of each group. */
  #pushes = /* @__PURE__ */ new Map();
  #waitingPushes = 0;
  constructor(host) {
    this.#host = host;
    const { store, keys } = host.options;
    if ((store ?? keys) === void 0) throw new TypeError("`encryption` needs a `store` or `keys` to keep its keys");
    if (store !== void 0) store.openEntries = async (...page) => (await this.engine()).openStored(...page);
  }
  engine() {
    this.#engine ??= Promise.resolve().then(() => (init_engine(), engine_exports)).then(
      ({ Engine: Engine2 }) => this.#loaded = new Engine2(this.#host),
      (error) => {
        this.#engine = void 0;
        throw encryptionError("not_loaded", `cannot load the encryption: ${asError(error).message}`, true);
      }
    );
    return this.#engine;
  }
  /** The id of the device that the stored keys belong to. If they cannot be read, their first use says why. */
  storedDevice() {
    return this.engine().then((engine) => engine.storedDevice()).catch(() => void 0);
  }
  /** Whether the Hello that leaves now asks for the user's keys. They could be old by the time that the engine has loaded. */
  asksForKeys() {
    this.#loaded?.askingForKeys();
    return this.#loaded !== void 0;
  }
  /** Passes news on, in the order of the calls. */
  tell(news) {
    this.engine().then(news, this.#host.report);
  }
  request(session, request) {
    if (request.case === "markRead") return session.forward(request);
    if (!LISTS.has(request.case) && !isForEncrypted(request)) return void 0;
    return this.engine().then((engine) => engine.request(session, request));
  }
  /** Opens an answer in place that has come without a request of its own. */
  async open(body) {
    await (await this.engine()).openBody(body);
  }
  /** Calls `deliver` when the push is open. Those of one group keep their order. */
  push(body, deliver) {
    const { group } = body.value;
    const isOwn = body.case === "ownChanged" && body.value.groups.some((state) => isEncrypted(state.group));
    const isSealed = isOwn || group !== void 0 && isEncrypted(group);
    if (isSealed || ["keysChanged", "gap", "bump"].includes(body.case)) this.tell((engine) => engine.heard(body));
    if (isSealed) this.#openInOrder(group === void 0 ? "" : groupIdText(group), body, deliver);
    else deliver();
  }
  #openInOrder(group, body, deliver) {
    const session = this.#host.session();
    if (++this.#waitingPushes > WAITING_PUSHES) session?.end(disconnected("too many messages wait for their keys"));
    const isCurrent = () => session?.alive !== false;
    const open = async () => {
      try {
        if (isCurrent()) await (await this.engine()).openBody(body);
        if (isCurrent()) deliver();
      } catch (error) {
        this.#host.report(asError(error));
      }
      this.#waitingPushes--;
      if (this.#pushes.get(group) === opened2) this.#pushes.delete(group);
    };
    const opened2 = (this.#pushes.get(group) ?? Promise.resolve()).then(open);
    this.#pushes.set(group, opened2);
  }
};

// src/client.ts
init_client_pb();
init_responses_pb();
init_entry_pb();

// src/group.ts
init_app_data();

// src/bots.ts
init_esm();
init_bots_pb();
init_ids();
var SECRET_LEN = 16;
var HASH_LEN = 32;
var Bots = class {
  #group;
  #session;
  #url;
  /** `Group` makes it. `session` throws while the client is disconnected. */
  constructor(group, session, url) {
    this.#group = group;
    this.#session = session;
    this.#url = url;
  }
  /**
   * Creates a URL with which another system posts into this group, in the form that Slack's webhooks take. Everybody who
   * knows the URL can post, and nobody can read it again. Only admins can do this.
   */
  async createWebhook(name) {
    const value = create(CreateWebhookSchema, { group: this.#group, secret: randomBytes(SECRET_LEN), name });
    const { path } = await this.#session().request({ case: "createWebhook", value }, "newWebhook");
    return this.#url(path);
  }
  /** The webhooks that post into this group. Empty if this user is no admin. */
  async webhooks() {
    const { webhooks } = await this.#read();
    return webhooks.map(({ hash, name, by, createdMs }) => ({ id: base32Encode(hash), name, by: by.length === 0 ? void 0 : userIdText(by), createdAt: Number(createdMs) }));
  }
  /** Revokes a webhook: nobody can post with its URL any longer. */
  async revokeWebhook(id) {
    const value = create(RevokeWebhookSchema, { group: this.#group, hash: base32Decode(id, HASH_LEN) ?? new Uint8Array() });
    await this.#session().request({ case: "revokeWebhook", value }, "ok");
  }
  /** The commands of the bots that serve this group. */
  async commands() {
    const { bots } = await this.#read();
    return bots.flatMap(({ name: bot, commands }) => commands.map(({ name, hint }) => ({ name, hint, bot })));
  }
  #read() {
    return this.#session().request({ case: "getBots", value: create(GetBotsSchema, { group: this.#group }) }, "groupBots");
  }
};

// src/edit_text.ts
init_esm();
init_attachments();
init_entry();
init_errors();
init_client_pb();
init_entry_pb();
init_ids();
init_messages();
init_opened();
var PAUSES_MS = [0, 100, 400, 1500];
async function editText(...edit) {
  for (const pauseMs of PAUSES_MS) {
    try {
      return await editOnce(...edit);
    } catch (error) {
      if (asError(error).code !== Code.Conflict) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
  return editOnce(...edit);
}
async function editOnce(session, group, seq, text, { preview: newPreview, ...mentions }) {
  const value = create(GetMessagesSchema, { group, seqs: [BigInt(seq)] });
  const found = await session.request({ case: "getMessages", value }, "messages");
  const [message] = messagesOf(found);
  const latest = found.changes[0] ?? found.entries[0];
  if (!message || !latest || message.recalled || !["message", "action", "notice"].includes(message.kind)) {
    throw FolkmootError.of(Code.TargetNotFound);
  }
  if (message.unreadable) throw encryptionError(message.unreadable.reason, "this device cannot read the message");
  const { signer, header } = readEntry(latest);
  const isOwn = signer === "current" && sameBytes(header.sender, session.welcome.user) && Number(header.target || header.seq) === seq;
  if (isEncrypted(group) && !isOwn)
    throw new FolkmootError(
      Code.Forbidden,
      "forbidden",
      "the present keys of this user have not signed the message",
      false
    );
  const { kind, data, preview: oldPreview } = fromBinary(ContentSchema, openings.get(latest)?.content ?? latest.body);
  const preview = newPreview === void 0 && oldPreview && text.includes(oldPreview.url) ? oldPreview : newPreview;
  const fallback = text === "" && message.attachments.length > 0;
  const words = fallback ? inWords(message.attachments) : text;
  const content = create(ContentSchema, { text: words, fallback, kind, data, ...preview && { preview } });
  const body = toBinary(ContentSchema, content);
  return act(session, group, 13 /* EDIT */, { ...mentions, target: seq, basedOn: readEntry(latest).seq, body });
}

// src/group.ts
init_emitter();
init_errors();
init_ids();
init_limits();

// src/cdn.ts
init_errors();
init_limits();

// src/media_http.ts
init_errors();
function mediaBase(url) {
  const http = url.replace(/^ws/, "http");
  return /\/v1\/ws$/.test(http) ? http.replace(/\/v1\/ws$/, "/v1/media") : `${new URL(http).origin}/v1/media`;
}
async function mediaRequest(access, path, request) {
  for (let renew = false; ; renew = true) {
    const base = access.base();
    if (base === void 0) throw disconnected("not connected now");
    const headers = { authorization: `Bearer ${await access.token(renew)}`, ...request.headers };
    const response = await send(base + path, { ...request, headers });
    if (response.status < 400 || response.status === 404 && request.mayMiss === true) return response;
    if (response.status === 413 && request.mayBeTooLarge === true) return response;
    if (response.status === 401 && !renew) continue;
    throw errorOf(response);
  }
}
function send(url, request) {
  return request.progress !== void 0 && "XMLHttpRequest" in globalThis ? sendWithProgress(url, request) : fetchAll(url, request);
}
async function fetchAll(url, { method, headers, body, signal, progress }) {
  try {
    const response = await fetch(url, { method, headers: headers ?? {}, body: body ?? null, signal: signal ?? null, cache: "no-store" });
    const content = response.ok && method === "GET" ? { file: await response.blob(), text: "" } : { text: await response.text() };
    if (response.ok && body instanceof Blob) progress?.(body.size);
    return { status: response.status, header: (name) => response.headers.get(name), ...content };
  } catch (error) {
    throw disconnected(asError(error).message);
  }
}
function sendWithProgress(url, { method, headers, body, signal, progress }) {
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest();
    const abort = () => request.abort();
    request.open(method, url);
    for (const [name, value] of Object.entries(headers ?? {})) request.setRequestHeader(name, value);
    request.upload.onprogress = ({ loaded }) => progress?.(loaded);
    request.onload = () => {
      resolve({ status: request.status, header: (name) => request.getResponseHeader(name), text: request.responseText });
    };
    request.onerror = request.onabort = () => reject(disconnected("the connection broke"));
    request.onloadend = () => signal?.removeEventListener("abort", abort);
    signal?.addEventListener("abort", abort);
    if (signal?.aborted === true) return reject(disconnected("aborted"));
    request.send(body ?? null);
  });
}
function errorOf({ status, text }) {
  try {
    const error = JSON.parse(text);
    if (typeof error.code === "number") {
      const temporary = error.temporary || status === 409;
      return new FolkmootError(error.code, error.name, error.message, temporary, error.retry_after_ms ?? 0);
    }
  } catch {
  }
  return new FolkmootError(LocalCode.Protocol, "http", `the server answered with status ${status}`, status >= 500);
}

// src/transfers.ts
init_errors();
init_limits();
var Turns = class {
  #running = 0;
  /** In the order of their arrival. */
  #waiting = /* @__PURE__ */ new Set();
  /** Resolves when it is the caller's turn, which `end` must follow. Rejects if the signal comes first. */
  begin(signal) {
    return new Promise((resolve, reject) => {
      const start = () => {
        signal?.removeEventListener("abort", abort);
        this.#waiting.delete(start);
        this.#running++;
        resolve();
      };
      const abort = () => {
        this.#waiting.delete(start);
        reject(disconnected("aborted"));
      };
      if (signal?.aborted === true) return abort();
      if (this.#running < TRANSFERS_AT_ONCE) return start();
      this.#waiting.add(start);
      signal?.addEventListener("abort", abort, { once: true });
    });
  }
  end() {
    this.#running--;
    const [next] = this.#waiting;
    next?.();
  }
};
var turnsOfClients = /* @__PURE__ */ new WeakMap();
async function transferRequest(access, path, request) {
  const turns = turnsOfClients.get(access) ?? new Turns();
  turnsOfClients.set(access, turns);
  await turns.begin(request.signal);
  try {
    return await mediaRequest(access, path, request);
  } finally {
    turns.end();
  }
}

// src/cdn.ts
var OFFER_TYPE = "application/vnd.folkmoot.cdn+json";
var ACCEPT = `${OFFER_TYPE}, */*`;
async function offerIn(answer) {
  if (answer.header("content-type") !== OFFER_TYPE) return void 0;
  return JSON.parse(await answer.file.text());
}
var Downloads = class {
  #access;
  #pausedUntil = 0;
  constructor(access) {
    this.#access = access;
  }
  /** Pages without TLS cannot hash, and React Native cannot make a `Blob` of bytes. */
  #takesOffers() {
    const canCheck = globalThis.crypto?.subtle !== void 0 && globalThis.navigator?.product !== "ReactNative";
    return canCheck && Date.now() >= this.#pausedUntil;
  }
  /** Reads a whole file. The node sends what the CDN does not. */
  async read(path, signal) {
    const parts = [];
    let done2 = 0;
    for (; ; ) {
      const takesOffer = this.#takesOffers();
      const headers = takesOffer ? { accept: ACCEPT } : {};
      if (done2 > 0) headers.range = `bytes=${done2}-`;
      const answer = await transferRequest(this.#access, path, { method: "GET", headers, signal });
      const offer = await offerIn(answer);
      if (offer === void 0) {
        const file = answer.file;
        return answer.status === 206 ? new Blob([...parts, file], { type: file.type }) : file;
      }
      if (!takesOffer || offer.hashes.length === 0) {
        throw new FolkmootError(LocalCode.Protocol, "http", "the node sent an unusable offer for a file", false);
      }
      for (const hash of offer.hashes) {
        const part = await this.#part(offer, done2, hash, signal);
        if (part === void 0) break;
        parts.push(part);
        done2 += part.size;
      }
      if (done2 >= offer.size) return new Blob(parts, { type: offer.type });
    }
  }
  /** Returns the address of a file at the CDN, if the first part there is right. */
  async address(path) {
    if (!this.#takesOffers()) return void 0;
    const headers = { accept: ACCEPT, range: "bytes=0-0" };
    const offer = await offerIn(await mediaRequest(this.#access, path, { method: "GET", headers }));
    if (offer === void 0) return void 0;
    return await this.#part(offer, 0, offer.hashes[0] ?? "") === void 0 ? void 0 : offer.url;
  }
  async #part(offer, from, hash, signal) {
    try {
      const { fetchPart: fetchPart2 } = await Promise.resolve().then(() => (init_cdn_part(), cdn_part_exports));
      return await fetchPart2(offer, from, hash, signal);
    } catch {
      if (signal?.aborted !== true) this.#pausedUntil = Date.now() + CDN_PAUSE_MS;
      return void 0;
    }
  }
};

// src/media.ts
init_ids();
init_limits();

// src/upload.ts
init_backoff();
init_emitter();
init_errors();
init_ids();
init_limits();
var TUS = { "tus-resumable": "1.0.0" };
function base64(text) {
  return btoa(String.fromCharCode(...new TextEncoder().encode(text)));
}
var Upload = class _Upload extends Emitter {
  name;
  type;
  /** In bytes. */
  size;
  /** Resolves with the attachment for `group.post`. Rejects if the upload fails or is cancelled. */
  done;
  #access;
  #group;
  /** What the server gets. */
  #file;
  #isEncrypted;
  #sealed;
  #options;
  #resolve;
  #reject;
  #state = "sending";
  #sent = 0;
  #piece = UPLOAD_PIECE;
  #error;
  #path;
  #preview;
  #abort = new AbortController();
  #running = false;
  /** `group.media.upload` makes it. */
  constructor(access, group, file, options) {
    super();
    this.#access = access;
    this.#group = group;
    this.#file = file;
    this.#options = options;
    this.name = options.name ?? ("name" in file && typeof file.name === "string" ? file.name : "file");
    this.type = options.type ?? file.type;
    this.size = file.size;
    this.#isEncrypted = isEncrypted(group) && options.isGroupPicture !== true;
    this.#path = this.#isEncrypted ? void 0 : options.begun;
    this.done = new Promise((resolve, reject) => [this.#resolve, this.#reject] = [resolve, reject]);
    this.done.catch(() => {
    });
    if (options.preview !== void 0) this.#preview = new _Upload(access, group, options.preview, { name: "preview" });
    void this.#run();
  }
  get state() {
    return this.#state;
  }
  /** Number of bytes that the server has or is receiving. */
  get sent() {
    return this.#sent;
  }
  /** Where the server keeps the upload. After a restart, pass it on as `begun`. */
  get address() {
    return this.#path;
  }
  /** Why the upload failed, or why it waits. */
  get error() {
    return this.#error;
  }
  /** Stops sending until `resume`. The server keeps what it has for a day. */
  pause() {
    if (this.#state !== "sending" && this.#state !== "waiting") return;
    this.#set("paused");
    this.#stop();
  }
  /** Continues after `pause`, and tries a failed upload again at once while it waits. */
  resume() {
    if (this.#state !== "paused" && this.#state !== "waiting") return;
    this.#set("sending");
    this.#stop();
    void this.#run();
  }
  /** Ends the upload, and deletes what the server has. */
  cancel() {
    if (this.#state === "done" || this.#state === "failed" || this.#state === "cancelled") return;
    this.#set("cancelled");
    this.#stop();
    this.#preview?.cancel();
    if (this.#path !== void 0) this.#request(this.#path, { method: "DELETE" }).catch(() => {
    });
    this.#reject(closedError("the upload was cancelled"));
  }
  #stop() {
    this.#abort.abort();
    this.#abort = new AbortController();
  }
  #set(state) {
    this.#state = state;
    this.emit("change", this);
  }
  #progress(sent) {
    this.#sent = Math.min(sent, this.size);
    this.emit("change", this);
  }
  async #run() {
    if (this.#running) return;
    this.#running = true;
    let failures = 0;
    while (this.#state === "sending" || this.#state === "waiting") {
      const { signal } = this.#abort;
      const before = this.#sent;
      try {
        const attachment = await this.#attempt(signal);
        if (signal.aborted) continue;
        this.#error = void 0;
        this.#set("done");
        this.#resolve(attachment);
      } catch (thrown) {
        if (signal.aborted) continue;
        const error = asError(thrown);
        if (this.#sent > before) failures = 0;
        const isLost = error.code === LocalCode.Disconnected;
        if (!isLost && (!error.temporary || error.retryAfterMs > UPLOAD_WAIT_MS || ++failures > UPLOAD_TRIES)) {
          this.#error = error;
          this.#set("failed");
          this.#reject(error);
          break;
        }
        this.#error = error;
        this.#set("waiting");
        await pause2(Math.max(error.retryAfterMs, fullJitter(isLost ? ++failures : failures, this.#access.random)), signal);
        if (this.#state === "waiting") this.#set("sending");
      }
    }
    this.#running = false;
  }
  /** Sends what the server does not have yet. Rejects when the connection breaks. */
  async #attempt(signal) {
    if (this.#isEncrypted && this.#sealed === void 0) await this.#encrypt();
    const { size } = this.#file;
    const path = this.#path ?? await this.#create(signal);
    const state = await this.#request(path, { method: "HEAD", signal, mayMiss: true });
    let offset = state.status === 404 ? size : Number(state.header("upload-offset"));
    this.#progress(offset);
    while (offset < size) {
      const from = offset;
      const length = Math.min(this.#piece, size - from);
      const response = await this.#request(path, {
        method: "PATCH",
        signal,
        body: this.#file.slice(from, from + length),
        mayBeTooLarge: length > UPLOAD_PIECE_MIN,
        headers: { "upload-offset": String(from), "content-type": "application/offset+octet-stream" },
        progress: (sent) => this.#progress(from + sent)
      });
      if (response.status === 413) {
        this.#piece = Math.ceil(length / 2);
        return this.#attempt(signal);
      }
      offset = Number(response.header("upload-offset"));
      this.#progress(offset);
    }
    const finished = await this.#request(path, { method: "POST", signal, mayMiss: true });
    if (finished.status === 404) {
      this.#path = void 0;
      return this.#attempt(signal);
    }
    const stored = attachmentOfJson(finished.text);
    return this.#described(this.#sealed?.attachment(stored.object) ?? stored);
  }
  async #encrypt() {
    this.#sealed = await (await Promise.resolve().then(() => (init_files(), files_exports))).sealFile(this.#file, this.name, this.type);
    this.#file = this.#sealed.file;
    const { preview } = this.#sealed;
    if (preview !== void 0 && this.#state !== "cancelled") this.#preview ??= new _Upload(this.#access, this.#group, preview, { name: "preview" });
  }
  async #create(signal) {
    const metadata = this.#isEncrypted ? `filetype ${base64("application/octet-stream")}` : `filename ${base64(this.name)},filetype ${base64(this.type)}`;
    const headers = { "upload-length": String(this.#file.size), "upload-metadata": metadata };
    const created = await this.#request(`/${this.#group}`, { method: "POST", headers, signal });
    const id = created.header("location")?.split("/").at(-1) ?? "";
    this.#path = `/uploads/${id}`;
    return this.#path;
  }
  #request(path, request) {
    return transferRequest(this.#access, path, { ...request, headers: { ...TUS, ...request.headers } });
  }
  /** Adds what only the sender knows. */
  async #described(attachment) {
    const { width, height, duration, waveform } = this.#options;
    const preview = await this.#preview?.done;
    return {
      ...attachment,
      duration,
      waveform: waveform?.slice(0, 64),
      width: attachment.width ?? width,
      height: attachment.height ?? height,
      thumbhash: attachment.thumbhash ?? preview?.thumbhash,
      thumbnail: attachment.thumbnail ?? preview?.thumbnail ?? preview?.object
    };
  }
};
function attachmentOfJson(text) {
  const { thumbhash, ...rest } = JSON.parse(text);
  const placeholder = thumbhash === void 0 ? void 0 : Uint8Array.from(atob(thumbhash), (c) => c.charCodeAt(0));
  const unknown = { width: void 0, height: void 0, duration: void 0, waveform: void 0, thumbnail: void 0 };
  return { ...unknown, ...rest, thumbhash: placeholder };
}
function pause2(ms, signal) {
  return new Promise((resolve) => {
    const end2 = () => {
      clearTimeout(timer);
      signal.removeEventListener("abort", end2);
      resolve();
    };
    const timer = setTimeout(end2, ms);
    signal.addEventListener("abort", end2);
  });
}

// src/media.ts
var MediaKeys = class {
  access;
  downloads;
  #key;
  constructor(access) {
    this.access = access;
    this.downloads = new Downloads(access);
  }
  /** Returns a key for the current node, the address of its media service, and whether it has a CDN. */
  async get() {
    const base = this.access.base() ?? "";
    if (this.#key === void 0 || this.#key.base !== base || this.#key.until < Date.now()) {
      const answer2 = mediaRequest(this.access, "/key", { method: "POST" });
      answer2.catch(() => this.#key = void 0);
      this.#key = { base, answer: answer2, until: Date.now() + MEDIA_KEY_MS };
    }
    const answer = await this.#key.answer;
    return { base, key: answer.text, hasCdn: answer.header("folkmoot-cdn") !== null };
  }
};
var Media = class {
  #group;
  #keys;
  /** `Group` makes it. */
  constructor(group, keys) {
    this.#group = group;
    this.#keys = keys;
  }
  /** Uploads a file for this group. When it is `done`, send it with `group.post`. */
  upload(file, options = {}) {
    return new Upload(this.#keys.access, this.#group, file, options);
  }
  /**
   * Returns the address of a file for an `img`, `video` or link: `object` or `thumbnail` of an attachment. It is valid
   * for at least half an hour, and only while this user is a member. An encrypted file is first read as a whole.
   */
  async url(object) {
    if (object.includes("#")) return (await Promise.resolve().then(() => (init_files(), files_exports))).addressOf(object, () => this.read(object));
    const { base, key } = await this.#keys.get();
    return `${base}/${this.#group}/${object}?key=${key}`;
  }
  /**
   * Returns the address of a file at the CDN, for a `video` with `crossOrigin="anonymous"`. It is valid for at least an
   * hour. Only the first MiB is checked. Use `url` if there is no such address, or if the player fails or hangs.
   */
  async cdnUrl(object) {
    if (object.includes("#") || !(await this.#keys.get()).hasCdn) return void 0;
    return this.#keys.downloads.address(`/${this.#group}/${object}`);
  }
  /** Reads a file: `object` or `thumbnail` of an attachment. */
  async read(object, signal) {
    const [id] = object.split("#");
    const file = await this.#keys.downloads.read(`/${this.#group}/${id}`, signal);
    return id === object ? file : (await Promise.resolve().then(() => (init_files(), files_exports))).openFile(file, object);
  }
  /** @internal Copies files for a message in another group. */
  async copyTo(group, files) {
    if (files.length === 0) return [];
    if (isEncrypted(group) || isEncrypted(this.#group)) return Promise.all(files.map((file) => this.#uploadAgain(group, file)));
    const objects = files.flatMap(({ object, thumbnail }) => thumbnail ? [object, thumbnail] : [object]);
    const body = JSON.stringify({ from: this.#group, objects });
    const headers = { "content-type": "application/json" };
    const answer = await mediaRequest(this.#keys.access, `/${group}/copies`, { method: "POST", headers, body });
    const copies = JSON.parse(answer.text);
    const copied = (id) => copies[objects.indexOf(id)] ?? "";
    return files.map((file) => ({ ...file, object: copied(file.object), thumbnail: file.thumbnail && copied(file.thumbnail) }));
  }
  async #uploadAgain(group, file) {
    const preview = file.thumbnail === void 0 ? void 0 : await this.read(file.thumbnail);
    return new Upload(this.#keys.access, group, await this.read(file.object), { ...file, preview }).done;
  }
};

// src/kept_responses.ts
init_esm();
init_summary();
init_responses_pb();
init_ids();
init_limits();
init_packets();
var OLDEST = 0n;
function bytesOf(view) {
  const newest = view.messages.slice(-RESPONSES_MAX).map((message) => ({ ...message, reactions: view.confirmedReactions(message) }));
  const answered = newest.filter(({ reactions, poll, packet, call, replies }) => reactions.length > 0 || poll !== void 0 || packet !== void 0 || call !== void 0 || replies > 0);
  return toBinary(ResponsesSchema, create(ResponsesSchema, {
    countedTo: BigInt(newest.at(-1)?.seq ?? 0),
    messages: answered.map(({ seq, reactions, poll, packet, call, replies, lastReply = 0, repliers }) => ({
      seq: BigInt(seq),
      replies: BigInt(replies),
      lastReply: BigInt(lastReply),
      repliers: repliers.map(userIdBytes),
      reactions: {
        change: OLDEST,
        counts: reactions.map(({ emoji, count }) => ({ emoji, count: BigInt(count) })),
        ...poll && { poll: { votes: poll.options.map(({ votes }) => BigInt(votes)), voters: BigInt(poll.voters), closed: poll.closed } },
        ...packet && { packet: packetToWire(packet) },
        ...call && { call: { ...call, answeredMs: BigInt(call.answeredAt), endedMs: BigInt(call.endedAt) } }
      },
      own: {
        change: OLDEST,
        emoji: reactions.filter((one) => one.own).map((one) => one.emoji),
        shareCents: BigInt(packet?.own ?? 0),
        ringAnswer: answerToWire(call),
        choices: poll?.options.flatMap(({ own }, at) => own ? [at] : []) ?? []
      }
    }))
  }));
}
async function keepResponses(store, group, view) {
  const kept = await store.responses(group);
  if (kept !== void 0 && view.moment === 0) {
    const answer = fromBinary(ResponsesSchema, kept);
    view.respond(answer, { from: view.messages[0]?.seq ?? 1, to: Number(answer.countedTo), since: 0 });
  }
  let timer;
  view.on("change", (changes) => {
    if (!changes.some((one) => one.kind === "responses")) return;
    timer ??= setTimeout(() => {
      timer = void 0;
      void store.keepResponses(group, bytesOf(view));
    }, KEEP_RESPONSES_MS);
  });
}

// src/members.ts
init_esm();
init_client_pb();
init_responses_pb();
init_ids();
init_limits();

// src/roster.ts
init_ids();
init_limits();
var ROW_GROUP = 1;
var ROW_MEMBER = 3;
var ROW_CURSOR = 4;
var ROW_DELIVERED = 30;
var NOWHERE = { seq: 0, quiet: 0 };
function placeOf(value) {
  return value === void 0 ? NOWHERE : { seq: Number(value.seq), quiet: Number(value.quiet) };
}
var stateOf = (authority) => ({ role: authority?.role ?? 0, mutedUntil: Number(authority?.mutedUntilMs ?? 0), joined: Number(authority?.cursorBase ?? 0) });
function isBefore(one, other) {
  return one.seq < other.seq || one.seq === other.seq && one.quiet < other.quiet;
}
var Roster = class {
  cursors = /* @__PURE__ */ new Map();
  delivered = /* @__PURE__ */ new Map();
  members = /* @__PURE__ */ new Map();
  #count;
  /** The version of the group's row from which `#count` comes. */
  #countPlace = NOWHERE;
  #authority = /* @__PURE__ */ new Map();
  /** Number of members: from the group's row and the later entries. */
  get count() {
    return this.#count;
  }
  /** Forgets everything, so that earlier versions count again. */
  clear() {
    this.cursors.clear();
    this.delivered.clear();
    this.members.clear();
    this.#authority.clear();
    this.#count = void 0;
    this.#countPlace = NOWHERE;
  }
  /** Takes the row of the group. */
  group(value) {
    if (value === void 0) return;
    const place = placeOf(value);
    if (this.#count !== void 0 && isBefore(place, this.#countPlace)) return;
    this.#count = value.memberCount;
    this.#countPlace = place;
  }
  /** Counts an entry with which a member joined or left, unless the group's row already includes it. */
  #counts(seq, change) {
    if (this.#count === void 0 || seq <= this.#countPlace.seq) return;
    this.#count += change;
    this.#countPlace = { seq, quiet: 0 };
  }
  /** Merges a cursor: the greater seq wins. Returns whether the cursor moved. */
  cursor(user, value) {
    if (value === void 0) return false;
    const seq = Number(value.seq);
    if (seq <= (this.cursors.get(user)?.seq ?? 0)) return false;
    this.cursors.set(user, { seq, count: Number(value.count), atAll: Number(value.atAll) });
    return true;
  }
  /** Removes the members who have left: those known `before` the member list was read, and not in the list. */
  gone(before, listed) {
    for (const [user, member] of before) {
      if (!listed.has(user) && this.members.get(user) === member) this.members.delete(user);
    }
  }
  /** Merges the row of a member: the later version wins. Returns whether it changed. */
  member(user, value) {
    if (value === void 0) return false;
    const place = placeOf(value.authority);
    if (isBefore(place, this.#authority.get(user) ?? NOWHERE)) return false;
    const earlier = value.self?.hlc ? "" : this.members.get(user)?.nick;
    this.#set(user, place, value.authority?.status === 1 /* MEMBER */ ? { user, nick: value.self?.nick || earlier || "", ...stateOf(value.authority) } : void 0);
    return true;
  }
  /** Applies an entry to the members. Returns whether they changed. */
  entry(entry) {
    const known = this.members.get(entry.subject || entry.sender);
    const user = entry.subject || entry.sender;
    if (entry.seq <= (this.#authority.get(user) ?? NOWHERE).seq) return false;
    const place = { seq: entry.seq, quiet: 0 };
    switch (entry.kind) {
      case "join":
        this.#counts(entry.seq, 1);
        this.#set(user, place, { user, nick: entry.text || entry.nick, role: known?.role ?? 2, mutedUntil: known?.mutedUntil, joined: entry.seq });
        return true;
      case "leave":
      case "ban":
        if (entry.kind === "leave" || known !== void 0) this.#counts(entry.seq, -1);
        this.#set(user, place, void 0);
        return true;
      case "rename":
        if (known === void 0) return false;
        this.members.set(user, { ...known, nick: entry.text });
        return true;
      case "mute":
        if (known === void 0) return false;
        this.members.set(user, { ...known, mutedUntil: entry.mutedUntil });
        return true;
      default:
        return false;
    }
  }
  /** Takes changed rows. Rows of unknown kinds are ignored. */
  rows(rows) {
    const changed3 = { cursors: false, members: false };
    for (const row of rows) {
      const kind = row.key[0];
      if (kind === ROW_GROUP && row.value.case === "group") {
        this.group(row.value.value);
        changed3.members = true;
      } else if (kind === ROW_CURSOR && row.value.case === "cursor" && row.key.length === 17) {
        changed3.cursors = this.cursor(userIdText(row.key.subarray(1)), row.value.value) || changed3.cursors;
      } else if (kind === ROW_DELIVERED && row.value.case === "delivered" && row.key.length === 17) {
        const user = userIdText(row.key.subarray(1));
        this.delivered.set(user, Math.max(Number(row.value.value.seq), this.delivered.get(user) ?? 0));
        changed3.cursors = true;
      } else if (kind === ROW_MEMBER && row.value.case === "member" && row.key.length === 17) {
        changed3.members = this.member(userIdText(row.key.subarray(1)), row.value.value) || changed3.members;
      }
    }
    return changed3;
  }
  #set(user, place, member) {
    const had = this.members.has(user);
    this.#authority.set(user, place);
    if (member === void 0) this.members.delete(user);
    else if (had || this.members.size < MEMBERS_MAX + (member.role >= 3 /* ADMIN */ ? ADMINS_MAX : 0)) this.members.set(user, member);
    if (this.#authority.size > MEMBERS_MAX * 2) {
      const oldest = this.#authority.keys().next().value;
      if (oldest !== void 0) this.#authority.delete(oldest);
    }
  }
};

// src/members.ts
var membersOf = (rows) => rows.map(({ user, value }) => ({ user: userIdText(user), nick: value?.self?.nick ?? "", ...stateOf(value?.authority) }));
var nextOf = (next) => next.length === 0 ? void 0 : next;
var readersPage = (answer) => ({ members: membersOf(answer.members), next: nextOf(answer.next) });
function memberPage(answer) {
  return {
    members: membersOf(answer.members),
    next: nextOf(answer.next),
    counts: new Map(answer.counts.map(({ role, members }) => [role, Number(members)]))
  };
}
async function readMembers(session, group, roster) {
  const before = new Map(roster.members);
  const listed = /* @__PURE__ */ new Set([userIdText(session.welcome.user)]);
  let page = new Uint8Array();
  for (let read2 = 0; read2 < MEMBERS_MAX; ) {
    const value = create(GetMembersSchema, { group, page, limit: 500 });
    const answer = await session.request({ case: "getMembers", value }, "members");
    for (const { user, value: value2 } of answer.members) {
      listed.add(userIdText(user));
      roster.member(userIdText(user), value2);
    }
    read2 += Math.max(1, answer.members.length);
    page = answer.next;
    if (page.length === 0) return roster.gone(before, listed);
  }
}
async function readRole(session, group, role) {
  const value = create(GetMembersSchema, { group, order: 1 /* ROLE */, role, limit: ADMINS_MAX });
  return (await session.request({ case: "getMembers", value }, "members")).members;
}
async function findMembers(session, group, wanted) {
  const { users } = wanted;
  const value = create(GetMembersSchema, {
    group,
    page: wanted.page ?? new Uint8Array(),
    limit: wanted.limit ?? 100,
    ...users ? { users: users.map(userIdBytes) } : wanted.role === void 0 ? { order: 2 /* NICK */, prefix: wanted.prefix ?? "" } : { order: 1 /* ROLE */, role: wanted.role }
  });
  const page = memberPage(await session.request({ case: "getMembers", value }, "members"));
  return users ? { ...page, members: page.members.filter(({ user }) => users.includes(user)), next: void 0 } : page;
}
async function readReceipts(session, group, seqs2) {
  const value = create(GetReceiptsSchema, { group, seqs: seqs2.map(BigInt) });
  const answer = await session.request({ case: "getReceipts", value }, "receipts");
  const readers = answer.readers.map((number, at) => [seqs2[at] ?? 0, Number(number)]);
  return { readers: new Map(readers), members: Number(answer.members) };
}
async function findReaders(session, group, seq, wanted) {
  const { unread = false, page = new Uint8Array(), limit = 0 } = wanted;
  const value = create(GetReadersSchema, { group, seq: BigInt(seq), unread, page, limit });
  return readersPage(await session.request({ case: "getReaders", value }, "readers"));
}
async function findReactors(session, group, seq, { emoji = "", page = new Uint8Array() }) {
  const value = create(GetReactorsSchema, { group, seq: BigInt(seq), emoji, page });
  const answer = await session.request({ case: "getReactors", value }, "reactors");
  const reactors = answer.reactors.map(({ user, emoji: emoji2, choices, shareCents, shareAtMs }) => ({
    user: userIdText(user),
    emoji: emoji2,
    choices,
    share: shareCents === 0n ? void 0 : { cents: Number(shareCents), time: Number(shareAtMs) }
  }));
  return { reactors, next: nextOf(answer.next) };
}

// src/group.ts
init_messages();

// src/group_outbox.ts
init_errors();
init_ids();

// src/outbox.ts
init_app_data();
init_attachments();
init_backoff();
init_errors();
init_ids();
init_limits();
var HANDED_OVER = "handed over ";
function outcome() {
  let resolve;
  let reject;
  const done2 = new Promise((yes, no) => [resolve, reject] = [yes, no]);
  done2.catch(() => {
  });
  return { done: done2, resolve, reject };
}
var REFUSED = /* @__PURE__ */ new Set([Code.Muted]);
var Outbox = class {
  #hooks;
  #items = [];
  /** Number of messages from an earlier visit, which come first. */
  #restored = 0;
  /** Messages that failed because the outbox was full. `retry` adds them. */
  #overflow = /* @__PURE__ */ new WeakSet();
  #next = 1;
  #running = false;
  #closed;
  #ask;
  constructor(hooks) {
    this.#hooks = hooks;
  }
  /** All messages that are not in the timeline yet, oldest first. */
  get items() {
    return this.#items;
  }
  /** Queues a message. It fails at once if the outbox is closed, and with `queue_full` if too many messages are waiting. */
  add(text, action, mentions, replyTo, thread, extras = NO_EXTRAS, handoverId) {
    const id = handoverId === void 0 ? hex(randomBytes(8)) : HANDED_OVER + handoverId;
    const item = {
      key: this.#next++,
      text,
      action,
      mentions,
      replyTo,
      thread,
      ...extras,
      state: "sending",
      id,
      clientMsgId: void 0,
      seq: void 0,
      error: void 0,
      became: void 0,
      ...outcome()
    };
    if (this.#items.length >= OUTBOX_MAX) {
      const full = new FolkmootError(LocalCode.QueueFull, "queue_full", `${OUTBOX_MAX} messages are already waiting`, true);
      this.#fail(item, this.#closed ?? full, false);
      this.#overflow.add(item);
      return item;
    }
    this.#items.push(item);
    if (this.#closed === void 0) void this.#hooks.keep(item.id, item);
    else this.#fail(item, this.#closed, this.#closed.code !== LocalCode.Closed);
    this.#hooks.changed();
    this.kick();
    return item;
  }
  /** Takes over a message from an earlier visit, in their order. */
  restore({ group: _, data = "", error, replyTo, thread, clientMsgId, ...message }) {
    const refused = error && new FolkmootError(error.code, error.name, error.message, error.temporary);
    this.#items.splice(this.#restored++, 0, {
      ...message,
      key: this.#next++,
      replyTo,
      thread,
      clientMsgId,
      data: dataFromWire(data),
      state: refused === void 0 ? "sending" : "failed",
      seq: void 0,
      error: refused,
      became: void 0,
      ...outcome()
    });
    this.#hooks.changed();
    this.kick();
  }
  /** Sends a failed message again. */
  retry(outgoing) {
    if (this.#items.length < OUTBOX_MAX && this.#overflow.delete(outgoing)) this.#items.push(outgoing);
    const item = this.#items.find((i) => i.key === outgoing.key);
    if (item === void 0 || item.state !== "failed" || this.#closed !== void 0) return;
    const code = item.error?.code ?? 0;
    if (code >= 300 && code < 500) item.clientMsgId = void 0;
    item.state = "sending";
    item.error = item.became = void 0;
    item.wasAccepted = false;
    Object.assign(item, outcome());
    void this.#hooks.keep(item.id, item);
    this.#hooks.changed();
    this.kick();
  }
  /** Removes a failed message. */
  discard(outgoing) {
    const item = this.#items.find((i) => i.key === outgoing.key && i.state === "failed");
    if (item !== void 0) this.#remove(item);
  }
  /** Removes a message that waits or has failed. Returns false if a server has confirmed it. */
  cancel(outgoing) {
    const item = this.#items.find((i) => i.key === outgoing.key && (i.state === "sending" && !i.wasAccepted || i.state === "failed"));
    if (item === void 0) return false;
    if (item.clientMsgId !== void 0) this.#hooks.recall(item.clientMsgId);
    if (item.state === "sending") this.#fail(item, closedError("the message was cancelled"), false);
    this.#remove(item);
    return true;
  }
  /** Sends the accepted messages again, before any new message, to learn their results. */
  again() {
    clearTimeout(this.#ask);
    this.#ask = void 0;
    for (const item of this.#items) if (item.state === "accepted") item.state = "sending";
    this.kick();
  }
  /** Takes the result of an accepted message: its seq or an error. */
  settled(clientMsgId, result2) {
    const id = clientMsgIdText(clientMsgId);
    const item = this.#items.find((i) => i.clientMsgId !== void 0 && clientMsgIdText(i.clientMsgId) === id);
    if (item?.state === "sending") item.became = result2;
    if (item?.state !== "accepted") return;
    this.#settle(item, result2);
    this.#hooks.changed();
  }
  /** Starts to send, if there is a session and something to send. */
  kick() {
    if (!this.#running && this.#closed === void 0) void this.#run();
  }
  /** Removes a message whose entry is now in the timeline. */
  seen(clientMsgId, seq) {
    const id = clientMsgIdText(clientMsgId);
    const at = this.#items.findIndex((i) => i.clientMsgId !== void 0 && clientMsgIdText(i.clientMsgId) === id);
    const item = this.#items[at];
    if (item === void 0) return;
    this.#commit(item, seq);
    this.#items.splice(at, 1);
    this.#hooks.changed();
  }
  /** Removes the committed messages up to the seq `tip`: the timeline includes them. */
  covered(tip) {
    const left = this.#items.filter((i) => i.state !== "committed" || (i.seq ?? 0) > tip);
    if (left.length === this.#items.length) return;
    this.#items = left;
    this.#hooks.changed();
  }
  /** Fails the remaining messages. Further ones fail with `why` too. */
  close(why) {
    this.#closed = why;
    clearTimeout(this.#ask);
    const open = this.#items.filter((item) => item.state === "sending" || item.state === "accepted");
    for (const item of open) this.#fail(item, why, false);
    if (open.length > 0) this.#hooks.changed();
  }
  #remove(item) {
    this.#items = this.#items.filter((i) => i !== item);
    this.#hooks.forget(item.id);
    this.#hooks.changed();
  }
  #accept(item) {
    if (item.became !== void 0) return this.#settle(item, item.became);
    item.state = "accepted";
    item.wasAccepted = true;
    this.#ask ??= setTimeout(() => this.again(), ACCEPTED_ASK_MS);
  }
  #settle(item, result2) {
    if (typeof result2 === "number") this.#commit(item, result2);
    else if (result2.code !== Code.RekeyFirst && result2.code !== Code.OldKey) this.#fail(item, result2);
    else {
      item.became = void 0;
      this.again();
    }
  }
  #commit(item, seq) {
    item.state = "committed";
    item.error = void 0;
    item.seq = seq;
    item.resolve(seq);
    this.#hooks.forget(item.id);
  }
  #fail(item, error, keep = true) {
    item.state = "failed";
    item.error = error;
    item.reject(error);
    if (keep) void this.#hooks.keep(item.id, item);
  }
  async #run() {
    this.#running = true;
    let attempt2 = 0;
    try {
      for (; ; ) {
        const item = this.#items.find((i) => i.state === "sending");
        if (item === void 0 || this.#closed !== void 0) return;
        if (item.clientMsgId === void 0) {
          item.clientMsgId = this.#hooks.newId();
          if (item.clientMsgId === void 0) return;
          await this.#hooks.keep(item.id, item);
          if (item.state !== "sending") continue;
        }
        try {
          const sent = await this.#hooks.transmit(item);
          if (item.state === "sending") {
            if (sent.accepted) this.#accept(item);
            else this.#commit(item, Number(sent.seq));
            if (item.seq === 0) this.#items = this.#items.filter((one) => one !== item);
          }
          attempt2 = 0;
          this.#hooks.changed();
        } catch (thrown) {
          if (item.state !== "sending") continue;
          const error = asError(thrown);
          if (error.code === LocalCode.Disconnected) return;
          if (error.name === "earlier_first") this.again();
          if (canSucceedLater(error) && !REFUSED.has(error.code)) {
            item.delayedBy = error;
            this.#hooks.changed();
            const wait = Math.max(error.retryAfterMs, fullJitter(attempt2++, this.#hooks.random));
            await new Promise((resolve) => setTimeout(resolve, wait));
          } else {
            attempt2 = 0;
            this.#fail(item, error);
            this.#hooks.changed();
          }
        }
      }
    } finally {
      this.#running = false;
    }
  }
};

// src/group_outbox.ts
init_posts();
function outboxOf(bytes2, options, hooks) {
  const { store, deferred, random } = options;
  const group = groupIdText(bytes2);
  const transmit2 = async (item) => {
    try {
      const sent = await hooks.need().request({ case: "send", value: sendOf(bytes2, item) }, "sent");
      if (!sent.accepted && item.clientMsgId !== void 0)
        deferred.committed(group, item.clientMsgId, Number(sent.seq));
      queueMicrotask(() => outbox.covered(hooks.tip()));
      return sent;
    } catch (thrown) {
      const error = asError(thrown);
      if (hooks.session()?.alive) throw error;
      throw new FolkmootError(LocalCode.Disconnected, "disconnected", error.message, true);
    }
  };
  const outbox = new Outbox({
    newId() {
      const session = hooks.session();
      return session && newClientMsgId(session.stamp);
    },
    transmit: transmit2,
    changed: hooks.changed,
    keep: async (id, item) => store?.keepMessage(keptMessageOf(id, group, item)),
    recall: (clientMsgId) => deferred.recall(group, clientMsgId),
    forget: (id) => void store?.deleteMessage(id),
    random
  });
  return outbox;
}

// src/group_own.ts
init_limits();
init_own_values();
async function hideMessages(own, queue, seqs2) {
  for (let at = 0; at < seqs2.length; at += HIDE_AT_ONCE) {
    own.take(await queue.keep({ hide: seqs2.slice(at, at + HIDE_AT_ONCE).map(BigInt) }));
  }
}
function leaveOutHidden(own, group, view) {
  const kept = own.get(group);
  view.hide((seq) => !own.isKnown || isHidden2(kept, seq));
  if (!own.isKnown) void own.known.then(() => leaveOutHidden(own, group, view));
}
async function changeOwn(own, queue, settings, group, change) {
  const { mutedFor, folder, markedUnread, unreadFrom = 0, ...wanted } = change;
  if ((folder ?? markedUnread) !== void 0)
    own.take(await queue.keep({ folder, markedUnread, unreadFrom: BigInt(unreadFrom) }));
  const isMuted = own.get(group).mutedUntil > own.now();
  const time = mutedFor ?? (wanted.muted !== void 0 && isMuted ? 0 : void 0);
  if (time !== void 0) own.take(await queue.keep({ muteForMs: BigInt(time) }));
  if (Object.keys(wanted).length > 0) await settings.set(wanted);
}

// src/group_rows.ts
init_esm();
init_client_pb();
init_ids();
init_limits();
var GroupRows = class {
  #group;
  #roster;
  #wantsAllMembers;
  #hooks;
  /** At the last activation, the group was too large for its cursors to be read. */
  #wasLarge = false;
  /** `Group` makes it. */
  constructor(group, roster, wantsAllMembers, hooks) {
    this.#group = group;
    this.#roster = roster;
    this.#wantsAllMembers = wantsAllMembers;
    this.#hooks = hooks;
  }
  /**
   * Reads what an `Opening` does not have. `hasAllEntries`: the timeline continues without a gap, so it shows who has
   * left. The timeline works without members and cursors, so errors are ignored.
   */
  async activated(info, admins, hasAllEntries) {
    const roster = this.#roster;
    this.#wasLarge = false;
    const before = new Map([...roster.members].filter(([, { role }]) => !hasAllEntries || role >= 3 /* ADMIN */));
    if (info === void 0) await this.info().catch(() => {
    });
    else this.#take(info);
    if (roster.count === void 0) return;
    const isSmall = roster.count <= SMALL_GROUP;
    this.#wasLarge = !isSmall;
    const readAdmins = async () => {
      const byRole = (role) => readRole(this.#hooks.session(), this.#group, role);
      const rows = info ? admins : (await Promise.all([4 /* OWNER */, 3 /* ADMIN */].map(byRole))).flat();
      for (const { user, value } of rows) roster.member(userIdText(user), value);
      roster.gone(before, new Set([this.#hooks.session().welcome, ...rows].map(({ user }) => userIdText(user))));
      this.#hooks.membersChanged();
    };
    await Promise.allSettled([
      isSmall || this.#wantsAllMembers ? this.members() : readAdmins(),
      isSmall && this.cursors([])
    ]);
  }
  /** Reads what applications expect of a small group, once a large one has become small. */
  readIfShrunk() {
    if (!this.#wasLarge || (this.#roster.count ?? Infinity) > SMALL_GROUP) return;
    this.#wasLarge = false;
    void Promise.allSettled([this.#wantsAllMembers || this.members(), this.cursors([])]);
  }
  async info() {
    const value = create(GetGroupSchema, { group: this.#group });
    const info = await this.#hooks.session().request({ case: "getGroup", value }, "group");
    this.#take(info);
    return info;
  }
  async members() {
    await readMembers(this.#hooks.session(), this.#group, this.#roster);
    this.#hooks.membersChanged();
  }
  async cursors(users) {
    const value = create(GetCursorsSchema, { group: this.#group, users: users.map(userIdBytes) });
    const answer = await this.#hooks.session().request({ case: "getCursors", value }, "cursors");
    let moved2 = this.#roster.rows(answer.delivered).cursors;
    for (const { user, cursor } of answer.cursors) moved2 = this.#roster.cursor(userIdText(user), cursor) || moved2;
    if (moved2) this.#hooks.cursorsChanged();
  }
  #take(info) {
    this.#roster.group(info.value);
    this.#hooks.info(info);
    this.#hooks.membersChanged();
  }
};

// src/group.ts
init_group_settings();

// src/invites.ts
init_esm();
init_invites_pb();
init_ids();
init_limits();
var SECRET_LEN2 = 16;
function partsOf(text) {
  const [group = "", secret] = (text.trim().split(/[/#=]/).at(-1) ?? "").split(".");
  const bytes2 = secret === void 0 ? new Uint8Array() : base32Decode(secret, SECRET_LEN2);
  if (bytes2 === void 0) throw new TypeError("this is no link into a group");
  return { group: groupIdBytes(group), secret: bytes2 };
}
async function previewGroup(session, link2, media) {
  const { group, secret } = partsOf(link2);
  const answer = await session.request({ case: "previewGroup", value: create(PreviewGroupSchema, { group, secret }) }, "groupPreview");
  const { name, members, approval, member, asked } = answer;
  const id = groupIdText(group);
  const url = answer.picture.length === 0 ? void 0 : await media(id).url(objectIdText(answer.picture)).catch(() => void 0);
  return { group: id, name, members, approval, member, asked, picture: url && `${url}&invite=${base32Encode(secret)}` };
}
async function joinBy(session, link2, nick, reason) {
  const value = create(JoinBySchema, { ...partsOf(link2), nick, reason });
  const { group, asked } = await session.request({ case: "joinBy", value }, "joined");
  return { group: groupIdText(group), asked };
}
var Invites = class {
  #group;
  #session;
  #changed;
  /** `Group` makes it. `session` throws while the client is disconnected. */
  constructor(group, session, changed3) {
    this.#group = group;
    this.#session = session;
    this.#changed = changed3;
  }
  /** Makes a link with which users can join. It is safe at the end of a web address. */
  async link({ uses = 0, validFor = 0, approval = false, accounts = false, accountKind = "", accountUntil = 0 } = {}) {
    const secret = randomBytes(SECRET_LEN2);
    await this.#change({ secret, uses, validMs: BigInt(Math.ceil(validFor)), approval, accounts, accountKind, accountUntilMs: BigInt(Math.ceil(accountUntil)) });
    return this.#text(secret);
  }
  /**
   * Invites a user, who then has 7 days to join. The user finds the invitation in `client.people.contacts`. If the user
   * has blocked this one, no invitation appears there.
   */
  async user(user) {
    await this.#change({ user: userIdBytes(user) });
  }
  /** Withdraws an invitation, so that nobody joins with it any more. Members withdraw their own, and admins all of them. */
  async withdraw({ link: link2, user }) {
    const who = link2 === void 0 ? { user: userIdBytes(user ?? "") } : { secret: partsOf(link2).secret };
    await this.#change({ ...who, withdraw: true });
  }
  /** Reads the valid invitations: those of this user, or of all members if this user is an admin. */
  async list() {
    const { invites } = await this.#read(new Uint8Array());
    return invites.map((invite) => this.#invitation(invite));
  }
  /** Reads the users who wait for an answer of the admins. Empty if this user is no admin. */
  async applicants() {
    const all = [];
    let page = new Uint8Array();
    for (let pages = 0; pages < LIST_PAGES; pages++) {
      const { applicants, next } = await this.#read(page);
      all.push(...applicants.map(({ user, name, reason, askedMs }) => ({ user: userIdText(user), name, reason, askedAt: Number(askedMs) })));
      if (next.length === 0) break;
      page = next;
    }
    return all;
  }
  /**
   * Lets a user join who has asked for it, or turns the user down. Changes nothing if another admin has answered already.
   */
  async answer(user, add) {
    const value = create(AnswerApplicantSchema, { group: this.#group, user: userIdBytes(user), add });
    await this.#session().request({ case: "answerApplicant", value }, "ok");
    this.#changed();
  }
  async #change(change) {
    const value = create(ChangeInviteSchema, { ...change, group: this.#group });
    await this.#session().request({ case: "changeInvite", value }, "invites");
  }
  #read(page) {
    const value = create(GetInvitesSchema, { group: this.#group, page });
    return this.#session().request({ case: "getInvites", value }, "invites");
  }
  #text(secret) {
    return `${groupIdText(this.#group)}.${base32Encode(secret)}`;
  }
  #invitation({ secret, user, by, untilMs, uses, used, approval, accounts, accountKind, accountUntilMs }) {
    return {
      link: secret.length === 0 ? void 0 : this.#text(secret),
      user: user.length === 0 ? void 0 : userIdText(user),
      by: userIdText(by),
      until: Number(untilMs),
      uses,
      used,
      approval,
      accounts,
      ...accountKind !== "" && { accountKind },
      ...accountUntilMs > 0n && { accountUntil: Number(accountUntilMs) }
    };
  }
};

// src/moderation.ts
init_esm();
init_app_data();
init_attachments();
init_client_pb();
init_entry_pb();
init_ids();
var Moderation = class {
  #group;
  #session;
  /** `Group` makes it. `session` throws while the client is disconnected. */
  constructor(group, session) {
    this.#group = group;
    this.#session = session;
  }
  /** Replaces text, kind, data and link preview of a message of this user. What you leave out, the message no longer has: `group.editText` keeps it. */
  edit(seq, text, { kind = "", data, preview, mentions, removedMentions, removesMentionOfAll, keptFiles = [] } = {}) {
    const fallback = text === "" && keptFiles.length > 0;
    const content = create(ContentSchema, { text: fallback ? inWords(keptFiles) : text, fallback, kind, data: dataToWire(data), ...preview && { preview } });
    return this.#act(13 /* EDIT */, { target: seq, mentions, removedMentions, removesMentionOfAll, body: toBinary(ContentSchema, content) });
  }
  /** Recalls a message of this user. Admins can recall the messages of all members. */
  recall(seq) {
    return this.#act(14 /* RECALL */, { target: seq });
  }
  /** Gives a member a role below the role of this user. An owner can pass on the ownership, and becomes an admin. */
  setRole(user, role) {
    const body = toBinary(RoleBodySchema, create(RoleBodySchema, { role }));
    return this.#act(8 /* ROLE */, { user, body });
  }
  /** Stops a member from sending messages until this time. All members can read a `reason`: at most 300 characters. */
  mute(user, until, reason = "") {
    const body = toBinary(MuteBodySchema, create(MuteBodySchema, { untilMs: BigInt(until.getTime()), reason }));
    return this.#act(9 /* MUTE */, { user, body });
  }
  /** Adds a user with this nick, even if the group is closed. */
  add(user, nick) {
    const body = toBinary(JoinBodySchema, create(JoinBodySchema, { nick }));
    return this.#act(3 /* JOIN */, { user, body });
  }
  /** Removes a member, who can join again if the group is open. */
  remove(user) {
    return this.#act(4 /* LEAVE */, { user });
  }
  /** Removes a member, who cannot join again before `until`, or before `unban`. */
  ban(user, until, reason = "") {
    const body = toBinary(BanBodySchema, create(BanBodySchema, { untilMs: BigInt(until?.getTime() ?? 0), reason }));
    return this.#act(10 /* BAN */, { user, body });
  }
  /** Ends a ban. The user can join again if the group is open; otherwise an admin can add them. */
  unban(user) {
    return this.#act(11 /* UNBAN */, { user });
  }
  /** Lists the banned users, one page at a time. A page can be empty even if more pages follow. For admins. */
  async bans(page = new Uint8Array()) {
    const value = create(GetMembersSchema, { group: this.#group, page, banned: true });
    const { members, next } = await this.#session().request({ case: "getMembers", value }, "members");
    const bans = members.filter(({ value: value2 }) => value2?.authority?.status === 3 /* BANNED */).map(({ user, value: value2 }) => ({ user: userIdText(user), nick: value2?.self?.nick ?? "", until: Number(value2?.authority?.bannedUntilMs) || void 0 }));
    return { bans, next: next.length === 0 ? void 0 : next };
  }
  /** Sets the minimum time between two messages of one member, in milliseconds; 0 disables it. Admins are exempt. */
  setSlowMode(ms, reason = "") {
    const body = toBinary(SlowBodySchema, create(SlowBodySchema, { intervalMs: BigInt(ms), reason }));
    return this.#act(17 /* SLOW */, { body });
  }
  /** Closes the group. Nobody can open it again, but members can still read it and leave it. Only the owner can do this. */
  dissolve() {
    return this.#act(15 /* DISSOLVE */, {});
  }
  #act(kind, what) {
    return act(this.#session(), this.#group, kind, what);
  }
};

// src/opening.ts
init_limits();
var PARTS = ["settings", "inbox", "nothingScheduled"];
var GroupOpening = class {
  #settings;
  #threads;
  #responses;
  #savesRequests;
  /** Set while the first attempt to activate the group is under way. */
  #activation;
  /** The parts that nothing has changed since the client asked. */
  #parts = /* @__PURE__ */ new Set();
  #arrivedAt = -Infinity;
  /** `Group` makes it. */
  constructor(settings, threads, responses, savesRequests) {
    this.#settings = settings;
    this.#threads = threads;
    this.#responses = responses;
    this.#savesRequests = savesRequests;
  }
  /** Returns the request. */
  asking() {
    this.#parts = new Set(PARTS);
    this.#arrivedAt = -Infinity;
    this.#threads.asking();
    return { profileVersion: this.#settings.asking(), responses: this.#responses.asking(), inbox: true };
  }
  /** Lets questions wait until `ended` resolves. */
  activating(ended) {
    const activation = ended.then(() => {
      if (this.#activation === activation) this.#activation = void 0;
    });
    this.#activation = activation;
  }
  /** The group is active, with its newest entry at `head`. Each part that is missing takes a request. */
  take(session, head, opening) {
    this.#arrivedAt = opening === void 0 ? -Infinity : Date.now();
    if (opening?.hasScheduled) this.outdate("nothingScheduled");
    this.#responses.attach(session, head, opening);
    this.#threads.attach(session, opening);
    if (this.#settings.opened(opening)) return;
    this.outdate("settings");
    if (this.#settings.known !== void 0) this.#settings.read(session).catch(() => {
    });
  }
  /** Pushes may be missing from now on. */
  doubt() {
    this.#arrivedAt = -Infinity;
    this.#settings.current = {};
    this.#responses.forgetOpening();
  }
  outdate(part) {
    this.#parts.delete(part);
  }
  /** Undefined: ask a server. A program that reads them again expects a change of which no push has told yet. */
  async settings() {
    const isEarly = this.#settings.known === void 0 || this.#activation !== void 0;
    return isEarly && await this.#has("settings") ? this.#settings.use() : void 0;
  }
  /** Whether the user has neither mentions nor threads in the group. False: ask a server. */
  async hasEmptyInbox() {
    return await this.#has("inbox") && this.#threads.hasEmptyInbox;
  }
  /** True at most once, because no push reports what other devices schedule. */
  async hasNothingScheduled() {
    return await this.#has("nothingScheduled") && this.#parts.delete("nothingScheduled");
  }
  async #has(part) {
    if (!this.#savesRequests) return false;
    await void 0;
    await this.#activation;
    return this.#parts.has(part) && Math.abs(Date.now() - this.#arrivedAt) < OPENING_FRESH_MS;
  }
};

// src/group.ts
init_posts();

// src/request_queue.ts
init_esm();
init_backoff();
init_errors();
init_client_pb();
init_responses_pb();
init_own_pb();
init_ids();
init_limits();
var RequestQueue = class {
  #group;
  #random;
  #session;
  #last = Promise.resolve();
  #wake;
  #closed;
  /** `Group` makes it. */
  constructor(group, random) {
    this.#group = group;
    this.#random = random;
  }
  /** Resolves when a server has accepted the reaction, or its removal. */
  async react(seq, emoji, on) {
    await this.#queue({ case: "reactTo", value: create(ReactToSchema, { group: this.#group, seq: BigInt(seq), emoji, remove: !on }) }, "ok");
  }
  /** Resolves when a server has accepted the vote. */
  async vote(seq, choices) {
    await this.#queue({ case: "voteIn", value: create(VoteInSchema, { group: this.#group, seq: BigInt(seq), choices: [...choices] }) }, "ok");
  }
  async closePoll(seq) {
    await this.#queue({ case: "endPoll", value: create(EndPollSchema, { group: this.#group, seq: BigInt(seq) }) }, "ok");
  }
  /** Resolves when a server has accepted the change. */
  async set(change) {
    await this.#queue({ case: "changeSettings", value: create(ChangeSettingsSchema, { group: this.#group, change }) }, "sent");
  }
  async setData(data) {
    await this.#queue({ case: "setGroupData", value: create(SetGroupDataSchema, { group: this.#group, data }) }, "sent");
  }
  /** A repeated attempt has the same `clientMsgId`, so the user pays once. */
  sendPacket({ cents, shares, equal = false, greeting = "", seconds = 0 }, clientMsgId) {
    const value = create(SendPacketSchema, { group: this.#group, clientMsgId, greeting, cents: BigInt(cents), shares, equal, seconds });
    return this.#queue({ case: "sendPacket", value }, "sent");
  }
  take(seq) {
    return this.#queue({ case: "takeShare", value: create(TakeShareSchema, { group: this.#group, seq: BigInt(seq) }) }, "taken");
  }
  /** Changes what the user keeps about the group. */
  keep(change) {
    return this.#queue({ case: "updateOwn", value: create(UpdateOwnSchema, { ...change, group: this.#group }) }, "own");
  }
  async tell(user, text, clientMsgId) {
    await this.#queue({ case: "tellMember", value: create(TellMemberSchema, { group: this.#group, clientMsgId, user, text }) }, "ok");
  }
  #queue(request, expect) {
    const end2 = Date.now() + QUEUED_REQUEST_MS;
    const done2 = this.#last.then(() => this.#send(request, expect, end2));
    this.#last = done2.catch(() => {
    });
    return done2;
  }
  /** Resolves when the requests until now have ended. */
  flush() {
    return this.#last;
  }
  /** Uses a new session. */
  attach(session) {
    this.#session = session;
    this.#wake?.();
  }
  detach() {
    this.#session = void 0;
  }
  /** Fails the open requests, and all further ones. */
  close(why) {
    this.#closed = why;
    this.#wake?.();
  }
  async #send(request, expect, end2) {
    let error = disconnected("not connected now");
    for (let attempt2 = 0; Date.now() < end2; attempt2++) {
      if (this.#closed !== void 0) throw this.#closed;
      const session = this.#session;
      if (session?.alive !== true) {
        await this.#pause(end2 - Date.now());
        continue;
      }
      try {
        if ((request.case === "changeSettings" || request.case === "setGroupData") && request.value.clientMsgId.length === 0) {
          request.value.clientMsgId = newClientMsgId(session.stamp);
        }
        return await session.request(request, expect);
      } catch (thrown) {
        error = asError(thrown);
        if (!session.alive) continue;
        const wait = Math.max(error.retryAfterMs, fullJitter(attempt2, this.#random));
        if (!error.temporary || Date.now() + wait >= end2) throw error;
        await this.#pause(wait);
      }
    }
    throw this.#closed ?? error;
  }
  #pause(ms) {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, ms);
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
};

// src/read_position.ts
init_errors();
var ReadPosition = class {
  /** Whether a server has named the cursor. */
  isKnown = false;
  #reading;
  #roster;
  #timeline;
  #hooks;
  /** How often the server has replaced the history. */
  #histories = 0;
  /** `Group` makes it. */
  constructor(reading, roster, timeline, hooks) {
    this.#reading = reading;
    this.#roster = roster;
    this.#timeline = timeline;
    this.#hooks = hooks;
  }
  get cursor() {
    return this.#roster.cursors.get(this.#hooks.me() ?? "");
  }
  /** Moves the cursor when a server has accepted it. */
  read(seq) {
    return ignorable(this.#send(seq, false));
  }
  /** Moves the cursor at once, as far as the timeline goes. */
  seen(seq) {
    void ignorable(this.#send(seq, true));
    if (this.#hooks.isAway()) this.#reading.sendNow();
    this.#move(Math.min(seq, this.#timeline.tip));
  }
  /** In another history, each seq names another entry. */
  forget() {
    this.#histories++;
    this.isKnown = false;
    this.#reading.discard();
  }
  async #send(seq, canWait) {
    const known = this.cursor?.seq ?? 0;
    if (seq === 0 || known >= seq && (canWait || this.#reading.unconfirmed < known)) return;
    const history = this.#histories;
    await this.#reading.upTo(seq, canWait);
    if (history === this.#histories) this.#move(seq);
    this.#hooks.accepted();
  }
  #move(seq) {
    const [me, entry] = [this.#hooks.me(), this.#timeline.entries.findLast((one) => one.seq <= seq)];
    if (me && entry && this.#roster.cursor(me, { seq, count: entry.count, atAll: entry.atAll })) this.#hooks.moved();
  }
};

// src/reading.ts
init_esm();
init_backoff();
init_errors();
init_client_pb();
init_ids();
init_limits();
function pending() {
  let resolve;
  let reject;
  const done2 = new Promise((yes, no) => [resolve, reject] = [yes, no]);
  return { done: done2, resolve, reject };
}
var Reading = class {
  #group;
  #id;
  #random;
  #deferred;
  /** Takes over the unconfirmed position after `close`. */
  #left;
  #session;
  #seq = 0;
  #pending;
  /** The position of the latest request, until it has ended; otherwise 0. */
  #sent = 0;
  /** Above 0, the pause is the wait before a repetition, which only `sendNow` ends. */
  #attempt = 0;
  #pause;
  /** The pending position does not wait for the pause. */
  #isUrgent = false;
  /** The position that the user is shown although no server has accepted it; otherwise 0. */
  unconfirmed = 0;
  #closed;
  /** `Group` makes it. */
  constructor(group, random, deferred, left) {
    this.#group = group;
    this.#id = groupIdText(group);
    this.#random = random;
    this.#deferred = deferred;
    this.#left = left;
  }
  /** Resolves when a server has accepted this position or a later one. Rejects if the server refuses it. */
  async upTo(seq, canWait) {
    if (this.#closed !== void 0) throw this.#closed;
    if (this.#pending === void 0 || seq > this.#seq) this.#deferred.keepMark(this.#id, this.#seq = seq);
    const { done: done2 } = this.#pending ??= pending();
    if (canWait) this.unconfirmed = this.#seq;
    else this.#isUrgent = true;
    this.#kick();
    await done2;
  }
  /** Sends the position that waits before this call returns, also beside an open request or after a failed one. */
  sendNow() {
    this.#isUrgent = this.#pending !== void 0;
    this.#kick(true);
  }
  /** Resolves when the position that waits is accepted or refused. */
  async flush() {
    this.sendNow();
    await this.#pending?.done.catch(() => {
    });
  }
  /** Uses a new session. */
  attach(session) {
    this.#session = session;
    this.#kick();
  }
  detach() {
    this.#session = void 0;
    this.#pauseFor(0);
  }
  /** Gives up the position that waits: in another history, its seq names another entry. */
  discard() {
    this.unconfirmed = 0;
    this.#end();
  }
  /** Fails the open request, and all further ones. */
  close(why) {
    this.#closed = why;
    this.#settle(why);
    this.#handOver();
  }
  #handOver() {
    if (this.#closed === void 0 || this.#sent > 0 || this.unconfirmed === 0) return;
    this.#left(this.unconfirmed);
    this.unconfirmed = 0;
  }
  /** The position needs no further request, also not after a reload. */
  #end(error) {
    this.#deferred.forgetMark(this.#id, this.#seq);
    this.#settle(error);
  }
  #settle(error) {
    const settled = this.#pending;
    this.#pending = void 0;
    this.#isUrgent = false;
    if (error === void 0) settled?.resolve();
    else settled?.reject(error);
  }
  #pauseFor(ms) {
    clearTimeout(this.#pause);
    this.#pause = ms > 0 ? setTimeout(() => this.#pauseFor(0), Math.min(ms, MARK_PAUSE_MAX_MS)) : void 0;
    this.#kick();
  }
  #kick(isAtOnce = false) {
    const session = this.#session;
    if (this.#pending === void 0 || !session?.alive || this.#sent === this.#seq) return;
    const waits = this.#sent > 0 || this.#pause !== void 0 && (!this.#isUrgent || this.#attempt > 0);
    if (isAtOnce || !waits) void this.#send(session, this.#sent = this.#seq);
  }
  async #send(session, seq) {
    let pauseMs = 0;
    try {
      const value = create(MarkReadSchema, { group: this.#group, seq: BigInt(seq) });
      const answer = await session.request({ case: "markRead", value }, "ok");
      if ("pauseMs" in answer) pauseMs = answer.pauseMs;
      this.#attempt = 0;
      if (this.unconfirmed <= seq) this.unconfirmed = 0;
      if (this.#seq === seq) this.#end();
    } catch (thrown) {
      const error = asError(thrown);
      if (session.alive && error.temporary) {
        pauseMs = Math.max(1, error.retryAfterMs, fullJitter(this.#attempt++, this.#random));
      } else if (session.alive) {
        this.#end(error);
      }
    }
    if (this.#sent === seq) this.#sent = 0;
    this.#pauseFor(this.#session === session ? pauseMs : 0);
    this.#handOver();
  }
};

// src/response_requests.ts
init_esm();
init_backoff();
init_errors();
init_responses_pb();
init_limits();
var ResponseRequests = class {
  #group;
  #random;
  #view;
  #timeline;
  #session;
  /** The `moment` of the view when the client asked for an `Opening`. Undefined: a push has found no view since. */
  #since;
  /** The responses of the `Opening`, until a view takes them. */
  #opened;
  /** The `Opening` and the pushes after it have all responses from this seq on. */
  #coveredFrom = Infinity;
  /** What remains to be asked for. */
  #ranges = [];
  #running = false;
  /** `Group` makes it. */
  constructor(group, random, timeline, view) {
    this.#group = group;
    this.#random = random;
    this.#timeline = timeline;
    this.#view = view;
  }
  /** Returns the number of entries whose responses an `Opening` should have, with room for those that are still missing. */
  asking() {
    const { started, entries } = this.#timeline;
    this.#since = this.#view()?.moment ?? 0;
    return Math.min(RESPONSES_MAX, started ? entries.length + PAGE : 2 * FIRST_PAGE);
  }
  /** Uses a session in which the group is active, so that no change is missed after the answer. `head`: its newest seq. */
  attach(session, head, opening) {
    const [from, since] = [Number(opening?.responsesFrom), this.#since];
    this.forgetOpening();
    if (opening?.responses !== void 0 && from > 0 && since !== void 0) {
      this.#opened = [opening.responses, { from, to: Number(opening.info?.head?.seq ?? head), since }];
      this.#coveredFrom = from;
      this.#ranges = this.#ranges.filter((range) => range.from < from).map((range) => ({ ...range, to: Math.min(range.to, from - 1) }));
    }
    this.askNewest(head);
    this.#session = session;
    this.#kick();
  }
  detach() {
    this.#session = void 0;
    this.forgetOpening();
  }
  /** From now on, the view lacks what the `Opening` had. */
  forgetOpening() {
    this.#opened = void 0;
    this.#coveredFrom = Infinity;
  }
  pushed(responses) {
    const view = this.#view();
    if (view !== void 0) return view.respond(responses);
    this.#since = void 0;
    this.forgetOpening();
  }
  /** Asks for the newest messages up to the seq `head`, including those that are still missing. */
  askNewest(head) {
    const [view, opened2, { started, first, tip }] = [this.#view(), this.#opened, this.#timeline];
    if (view === void 0 || !started) return;
    this.#opened = void 0;
    if (opened2 !== void 0) view.respond(...opened2);
    const last = Math.max(tip, head);
    this.ask(Math.max(first, last - RESPONSES_MAX + 1), Math.min(last, this.#coveredFrom - 1));
  }
  /** Asks for the messages `from` to `to`, in this session or in the next one. */
  ask(from, to) {
    const others = this.#ranges.filter((range) => range.from < from || range.to > to);
    const added = [];
    for (let end2 = to; end2 >= from; end2 -= RESPONSES_MAX) added.push({ from: Math.max(from, end2 - RESPONSES_MAX + 1), to: end2 });
    this.#ranges = [...others, ...added];
    this.#kick();
  }
  #kick() {
    if (!this.#running) void this.#run();
  }
  async #run() {
    this.#running = true;
    let attempt2 = 0;
    try {
      for (; ; ) {
        const [session, range, view] = [this.#session, this.#ranges[0], this.#view()];
        if (session === void 0 || range === void 0 || view === void 0) return;
        const asked = { ...range, since: view.moment };
        const value = create(GetResponsesSchema, { group: this.#group, from: BigInt(range.from), to: BigInt(range.to) });
        try {
          const answer = await session.request({ case: "getResponses", value }, "responses");
          attempt2 = 0;
          this.#ranges = this.#ranges.filter((one) => one !== range);
          view.respond(answer, asked);
        } catch (thrown) {
          const error = asError(thrown);
          if (!session.alive) {
            if (this.#session === session) return;
          } else if (error.temporary) {
            const wait = Math.max(error.retryAfterMs, fullJitter(attempt2++, this.#random));
            await new Promise((resolve) => setTimeout(resolve, wait));
          } else if (error.code === Code.TooLarge && range.from < range.to) {
            const middle = Math.floor((range.from + range.to) / 2);
            this.#ranges = this.#ranges.flatMap((one) => one === range ? [{ ...one, from: middle + 1 }, { ...one, to: middle }] : [one]);
          } else if (error.code === Code.UnknownRequest) {
            this.#session = void 0;
          } else {
            this.#ranges = this.#ranges.filter((one) => one !== range);
          }
        }
      }
    } finally {
      this.#running = false;
    }
  }
};

// src/group.ts
init_own_values();

// src/sync.ts
init_esm();
init_backoff();
init_entry();
init_errors();
init_client_pb();
init_limits();

// src/platform/platform.ts
function pause3() {
  const { scheduler } = globalThis;
  return scheduler?.yield?.() ?? new Promise((resolve) => setTimeout(resolve));
}

// src/sync.ts
init_timeline();
init_view();
var WAITING = 2 ** 52;
var Sync = class {
  timeline;
  #group;
  #hooks;
  #session;
  #target = 0;
  #visibleFrom = 1;
  #floor = 0;
  /** The last entry in the archive of the cluster. */
  archived = 0;
  /** The last entry that the server has deleted. */
  deleted;
  /** The age at which entries expire, in milliseconds; 0: at none. Undefined until a server has named it. */
  keepFor;
  #canExpire = false;
  #fetching = false;
  #older;
  /** The timeline has got its first messages, or the client has given up looking for them. */
  #isFilled = false;
  #broken = 0;
  /** Pushed entries that wait for the page before them. */
  #ahead = [];
  constructor(group, timeline, hooks) {
    this.#group = group;
    this.timeline = timeline;
    this.#hooks = hooks;
  }
  /** Returns the point from which the server continues to send entries. */
  resume(withOpening) {
    const point = this.timeline.resume;
    const opening = withOpening ? this.#hooks.opening() : void 0;
    return create(ResumeSchema, {
      group: this.#group,
      seq: BigInt(point?.seq ?? 0),
      chain: point?.chain ?? new Uint8Array(),
      ...opening && { opening }
    });
  }
  /** The seq of the oldest entry that this user can read. */
  get start() {
    return Math.max(1, this.#visibleFrom, this.#floor + 1);
  }
  /** Whether the timeline includes the oldest entry that this user can read. */
  get complete() {
    return this.timeline.started && this.timeline.first <= this.start;
  }
  get waitsForKeys() {
    return this.#visibleFrom >= WAITING;
  }
  /** Begins the timeline with the newest entries of the store. Returns false if they are damaged. */
  restore(entries) {
    const [first] = entries;
    if (first === void 0 || this.timeline.started) return true;
    try {
      const from = readEntry(first).seq;
      this.#hooks.appended(this.timeline.start({ from, to: from + entries.length - 1, entries, proven: true }));
      void this.fill();
      return true;
    } catch {
      return false;
    }
  }
  /** Begins the timeline again with the newest page. */
  readAgain() {
    const { tip } = this.timeline;
    this.#reset();
    this.#want(tip);
  }
  /** Uses a new session. `activated` is the answer for this group in its Welcome, if there is one. */
  async attach(session, activated, withOpening = true) {
    this.#session = session;
    for (let attempt2 = 0; this.#session === session; attempt2++) {
      try {
        activated ??= await session.request(
          { case: "activate", value: create(ActivateSchema, { groups: [this.resume(withOpening)] }) },
          "activated"
        );
        if (activated.error !== void 0) throw FolkmootError.fromWire(activated.error);
        break;
      } catch (thrown) {
        const error = asError(thrown);
        activated = void 0;
        if (error.code === LocalCode.Disconnected) return void 0;
        if (!error.temporary && session.alive) return void this.#hooks.refused(error);
        this.#hooks.error(error);
        if (!error.temporary) return void 0;
        await this.#wait(attempt2, error);
      }
    }
    if (this.#session !== session || activated === void 0) return void 0;
    this.activated(activated);
    return activated;
  }
  /** Takes the server's position in the log. The server also sends it when it has lost the position of this client. */
  activated(activated) {
    if (activated.error !== void 0) return this.#hooks.error(FolkmootError.fromWire(activated.error));
    if (!activated.resumed && this.timeline.resume !== void 0) {
      this.#target = this.#floor = 0;
      this.deleted = void 0;
      this.#ahead = [];
      this.#hooks.replaced();
      this.#reset();
    }
    this.#visibleFrom = Number(activated.visibleFrom);
    const before = this.keepFor;
    this.keepFor = Number(activated.keepMs);
    if (before !== void 0 && before !== this.keepFor) this.#hooks.periodChanged();
    this.#see(activated.head);
    this.#hooks.activated(activated.resumed);
    this.#want(Number(activated.liveFrom));
  }
  /** Stops using the session, which has ended. */
  detach() {
    this.#session = void 0;
  }
  /** Takes pushed entries. */
  deliver(push) {
    if (this.waitsForKeys) return;
    const batch = {
      from: Number(push.covers?.from ?? 0n),
      to: Number(push.covers?.to ?? 0n),
      entries: push.entries
    };
    if (this.#append(batch)) return;
    if (this.#ahead.length < PUSHES_AHEAD) this.#ahead.push(batch);
    this.#want(batch.to);
  }
  /** The server skipped entries, or reports a newer head: fetch the missing entries. */
  behind(head) {
    this.#see(head);
    this.#want(Number(head?.seq ?? 0n));
  }
  /** Fetches the page before the first entry, and further ones if it has few messages. Returns whether there may be more. */
  loadOlder(limit = PAGE) {
    return this.#loadMessages(Math.min(limit, PAGE_MESSAGES), limit, SCANNED_ENTRIES);
  }
  /** Gives a new timeline its first messages, if its newest entries are mostly edits, recalls and replies. */
  async fill() {
    for (let attempt2 = 0; ; attempt2++) {
      while (this.#older !== void 0) await this.#older.catch(() => {
      });
      const { entries, started, capacity } = this.timeline;
      if (this.#isFilled || !started) return;
      const session = this.#session;
      const wanted = PAGE_MESSAGES - entries.filter(fillsPage).length;
      const most = Math.min(SCANNED_ENTRIES, capacity) - entries.length;
      try {
        const hasMore = wanted <= 0 || most <= 0 || await this.#loadMessages(wanted, PAGE, most);
        this.#isFilled = (hasMore || this.complete) && this.timeline.started;
        return;
      } catch (thrown) {
        const error = asError(thrown);
        if (session?.alive !== true) return;
        if (!error.temporary) return this.#hooks.error(error);
        await this.#wait(attempt2, error);
      }
    }
  }
  /** Loads pages, the first one of `limit` entries, until they have `wanted` messages or `most` entries. */
  #loadMessages(wanted, limit, most) {
    const load = async () => {
      const end2 = this.timeline.first;
      for (let size = limit; ; size = LARGE_PAGE) {
        const before = this.timeline.first;
        if (!await this.#loadOlder(Math.min(size, most - (end2 - before)))) return false;
        const { entries, first, started } = this.timeline;
        const found = entries.filter((entry) => entry.seq < end2 && fillsPage(entry)).length;
        if (!started || first >= before || found >= wanted || end2 - first >= most) return true;
      }
    };
    return this.#older ??= load().finally(() => this.#older = void 0);
  }
  async #loadOlder(limit) {
    if (!this.timeline.started || this.complete) return false;
    const before = this.timeline.first;
    const kept = await this.#hooks.kept(before, limit);
    if (kept.length > 0 && this.timeline.first === before) {
      try {
        const batch2 = { from: before - kept.length, to: before - 1, entries: kept, proven: true };
        this.#hooks.prepended(this.timeline.prepend(batch2, await verifyOlder(batch2, pause3)));
        return !this.complete;
      } catch {
      }
    }
    const session = this.#session;
    if (session === void 0) return false;
    const slice = await this.#history(session, { before, limit, backward: true });
    const batch = batchOf(slice);
    const verified = await verifyOlder(batch, pause3);
    if (!this.timeline.started || this.timeline.first !== before) return !this.complete;
    if (slice.gone && slice.entries.length === 0) this.#floor = before - 1;
    if (batch.to !== before - 1) return !this.complete;
    const entries = this.timeline.prepend(batch, verified);
    if (slice.gone || batch.from > batch.to) this.#floor = this.timeline.first - 1;
    if (entries.length > 0) {
      this.#hooks.keep(slice.entries);
      this.#hooks.prepended(entries);
    }
    return !this.complete;
  }
  /** Drops the entries that have expired, now and later. `added` are new in the timeline. */
  expire(added) {
    this.#canExpire ||= !!(this.keepFor || this.deleted) || added.some(({ header }) => header.eraseAtMs > 0n);
    if (!this.#canExpire) return;
    Promise.resolve().then(() => (init_expiry(), expiry_exports)).then(({ expireGroup: expireGroup2 }) => expireGroup2(this.#hooks.expiring, Number(this.deleted?.seq ?? 0), this.keepFor), () => {
    });
  }
  #see(head) {
    if (head === void 0) return;
    if (Number(head.floor?.seq) > Number(this.deleted?.seq ?? 0)) this.deleted = head.floor;
    this.#floor = Math.max(this.#floor, Number(this.deleted?.seq ?? 0));
    this.archived = Number(head.archived?.seq ?? 0);
    this.expire([]);
    this.#hooks.head(head);
  }
  #want(seq) {
    if (this.waitsForKeys) return;
    this.#target = Math.max(this.#target, seq);
    if (!this.#fetching) void this.#catchUp();
  }
  /** Returns false if entries are missing or the chain does not match. Fetching then finds the reason. */
  #append(batch) {
    try {
      const outcome2 = this.timeline.append(batch);
      if (outcome2.gap) return false;
      this.#appended(batch, outcome2.entries);
      return true;
    } catch {
      return false;
    }
  }
  async #catchUp() {
    this.#fetching = true;
    let tries = 0;
    let refused = 0;
    try {
      for (; ; ) {
        const session = this.#session;
        if (session === void 0 || tries >= FETCH_TRIES) return;
        if (this.timeline.started && this.timeline.tip >= this.#target) return void this.fill();
        const before = this.timeline.started ? this.timeline.tip : -1;
        try {
          await this.#page(session);
          this.#broken = refused = 0;
          const ahead = this.#ahead;
          this.#ahead = [];
          ahead.every((batch) => this.#append(batch));
        } catch (thrown) {
          const error = asError(thrown);
          if (error.code === LocalCode.Disconnected || this.#session !== session) {
            if (this.#session === void 0 || this.#session === session) return;
            continue;
          }
          if (error.code === LocalCode.Chain || error.code === Code.Gone) {
            this.#hooks.error(error);
            this.#reset();
            if (++this.#broken >= CHAIN_TRIES) return;
            await this.#wait(tries++, error);
          } else if (error.temporary) {
            if (this.timeline.started && this.timeline.tip < this.archived) this.#reset();
            await this.#wait(refused++, error);
          } else {
            return this.#hooks.error(error);
          }
          continue;
        }
        if (this.timeline.started && this.timeline.tip > before) tries = 0;
        else await this.#wait(tries++);
      }
    } finally {
      this.#fetching = false;
    }
  }
  /** Fetches the newest page for an empty timeline, otherwise the page after its last entry. */
  async #page(session) {
    if (this.timeline.started && this.#target - this.timeline.tip > CATCH_UP_ENTRIES) this.#reset();
    if (!this.timeline.started) {
      if (this.#target === 0) {
        this.timeline.start({ from: 1, to: 0, entries: [] });
        return;
      }
      const slice2 = await this.#history(session, { before: this.#target + 1, limit: FIRST_PAGE, backward: true });
      if (this.#session !== session) return;
      const batch2 = batchOf(slice2);
      if (batch2.from < 1 || batch2.to < batch2.from) return;
      if (slice2.gone) this.#floor = Math.max(this.#floor, batch2.from - 1);
      this.#appended(batch2, this.timeline.start(batch2));
      return;
    }
    const after = this.timeline.tip;
    const slice = await (after === 0 ? this.#history(session, { before: Math.min(this.#target, PAGE) + 1, limit: PAGE, backward: true }) : this.#history(session, { after, limit: PAGE }));
    if (this.#session !== session || !this.timeline.started) return;
    if (slice.gone) throw FolkmootError.of(Code.Gone);
    const batch = batchOf(slice);
    if (batch.to < batch.from) return;
    const outcome2 = this.timeline.append(batch);
    if (outcome2.gap) throw protocolError(`it sent a page from ${batch.from} instead of ${after + 1}`);
    this.#appended(batch, outcome2.entries);
  }
  #appended(batch, entries) {
    if (entries.length === 0) return;
    this.#hooks.keep(batch.entries);
    this.#hooks.appended(entries);
    if (this.#session && entries.some(({ settings }) => (settings?.keepFor ?? settings?.keepMessages) !== void 0)) void this.attach(this.#session, void 0, false);
  }
  async #history(session, ask2) {
    const value = create(HistorySchema, {
      group: this.#group,
      after: BigInt(ask2.after ?? 0),
      before: BigInt(ask2.before ?? 0),
      limit: ask2.limit,
      backward: ask2.backward ?? false
    });
    const slice = await session.request({ case: "history", value }, "log");
    this.#see(slice.head);
    return slice;
  }
  #reset() {
    this.timeline.reset();
    this.#isFilled = false;
    this.#hooks.reset();
  }
  #wait(attempt2, error) {
    const ms = Math.max(error?.retryAfterMs ?? 0, fullJitter(attempt2, this.#hooks.random));
    return new Promise((resolve) => setTimeout(resolve, ms));
  }
};

// src/tentative.ts
init_entry();
init_errors();
init_ids();
init_limits();
var attempt = (of) => of.clientMsgId.length === 0 ? "" : `${of.sender} ${of.device} ${clientMsgIdText(of.clientMsgId)}`;
var TentativeMessages = class {
  #entries = /* @__PURE__ */ new Map();
  /** Ordered by time. */
  get list() {
    return [...this.#entries.values()].sort((a, b) => a.hlc < b.hlc ? -1 : 1);
  }
  /** Takes a push, and tells the outbox what has become of the messages of the user `me`. */
  take(push, me, outbox) {
    for (const sealed of push.entries) {
      const entry = readEntry(sealed);
      const isOwn = outbox.items.some(({ clientMsgId }) => clientMsgId && sameBytes(clientMsgId, entry.clientMsgId));
      if (!isOwn && this.#entries.size < TENTATIVE_MAX) this.#entries.set(attempt(entry), entry);
    }
    for (const { sender, device, clientMsgId, seq, error } of push.settled) {
      const user = userIdText(sender);
      this.#entries.delete(attempt({ sender: user, device, clientMsgId }));
      if (user === me) outbox.settled(clientMsgId, error === void 0 ? Number(seq) : FolkmootError.fromWire(error));
    }
  }
  /** Returns whether this entry of the log was among them. */
  committed(entry) {
    return this.#entries.size > 0 && this.#entries.delete(attempt(entry));
  }
  clear() {
    this.#entries.clear();
  }
};

// src/threads.ts
init_esm();
init_emitter();
init_errors();
init_threads_pb();
init_ids();
init_limits();
init_thread_marks();
var Threads = class extends Emitter {
  #group;
  #marks;
  /** Returns the newest seq that the timeline has. */
  #tip;
  #states = /* @__PURE__ */ new Map();
  #followed = /* @__PURE__ */ new Map();
  #session;
  /** Programs that never look at threads cause no requests. */
  #isUsed = false;
  #isLoaded = false;
  #isStale = false;
  #isAsking = false;
  /** The last answer, unless a later one is wanted or under way. */
  #answer;
  /** The entries up to this seq were counted in an `Opening`. */
  #countedTo = 0;
  /** Set from the request for an `Opening` until the threads change. */
  #forgetMarks;
  /** `Group` makes it. */
  constructor(group, marks, tip) {
    super();
    this.#group = group;
    this.#marks = marks;
    this.#tip = tip;
  }
  /** By the seq of their first message: at most 500. From the first use on, they stay up to date. */
  get followed() {
    if (!this.#isUsed) {
      this.#isUsed = true;
      void this.#ask();
    }
    return this.#followed;
  }
  /** Whether a server has named the threads. Until then, `followed` is empty. */
  get loaded() {
    return this.#isLoaded;
  }
  /**
   * Marks a thread as read up to `seq`, by default the newest entry of the group. It does not follow the thread. Resolves
   * when a server has accepted this, even if the client has to reconnect first.
   */
  markRead(root, seq = this.#tip()) {
    return this.#mark(root, seq, void 0);
  }
  /** As `markRead`, for all followed threads. */
  markAllRead() {
    const lastReplies = [...this.#followed.values()].map(({ lastReply = 0 }) => lastReply);
    return this.#mark(ALL_THREADS, Math.max(this.#tip(), ...lastReplies), void 0);
  }
  /** Follows a thread from now on, or stops until the user writes or is mentioned there. Resolves like `markRead`. */
  async follow(root, on = true) {
    await this.#mark(root, on && !this.#followed.get(root)?.isFollowed ? this.#tip() : 0, on);
  }
  async #mark(root, read2, follow) {
    if (!Number.isSafeInteger(root) || root < 0 || !Number.isSafeInteger(read2) || read2 < 0) {
      throw new TypeError("a thread and a position in it are seqs of the group");
    }
    const accepted = this.#marks.add({ group: this.#group, root, read: read2, follow });
    this.#show();
    try {
      await accepted;
      if (follow !== void 0) this.#states.set(root, { ...this.#stateOf(root), off: !follow });
    } finally {
      this.#show();
    }
  }
  /** @internal Whether the server's latest answer has neither threads nor mentions. */
  get hasEmptyInbox() {
    return this.#answer?.groups.length === 0;
  }
  /** @internal The client asks for an `Opening`. */
  asking() {
    this.#forgetMarks = this.#marks.asking(this.#group);
  }
  /** @internal Uses a session in which the group is active, or none. */
  attach(session, opening) {
    const [inbox, forgetMarks] = [opening?.inbox, this.#forgetMarks];
    this.#session = session;
    this.#countedTo = 0;
    if (inbox?.unknown.length !== 0 || forgetMarks === void 0) {
      this.refresh();
      return;
    }
    this.#countedTo = Number(opening?.info?.head?.seq ?? 0);
    this.#isStale = false;
    this.#take(inbox, forgetMarks);
  }
  /** @internal Asks again if these new entries can change a count. The server reports it if they make the user follow a thread. */
  appended(entries) {
    const changesCount = ({ seq, header: { thread, target } }) => {
      if (seq <= this.#countedTo || thread + target === 0n) return false;
      return this.#answer === void 0 || (target > 0n ? this.#states.size > 0 : this.#states.has(Number(thread)));
    };
    if (entries.some(changesCount)) this.refresh();
  }
  /** @internal The server may have other threads or counts. */
  refresh() {
    this.#isStale = true;
    this.#answer = this.#forgetMarks = void 0;
    if (this.#isUsed) void this.#ask();
    else this.#isLoaded = false;
  }
  async #ask() {
    if (this.#isAsking) return;
    this.#isAsking = true;
    while (this.#isStale && this.#session?.alive) {
      this.#isStale = false;
      let pause4 = LIST_PAUSE_MS;
      try {
        const value = create(GetInboxSchema, { groups: [groupIdBytes(this.#group)] });
        const forgetMarks = this.#marks.asking(this.#group);
        const inbox = await this.#session.request({ case: "getInbox", value }, "inbox");
        if (inbox.unknown.length > 0) [this.#isStale, pause4] = [true, LIST_RETRY_MS];
        else this.#take(inbox, forgetMarks);
      } catch (thrown) {
        if (asError(thrown).temporary) this.#isStale = true;
        if (this.#session?.alive) pause4 = LIST_RETRY_MS;
      }
      await new Promise((resolve) => setTimeout(resolve, pause4));
    }
    this.#isAsking = false;
  }
  #take(inbox, forgetMarks) {
    if (!this.#isStale) this.#answer = inbox;
    this.#states = new Map(inbox.groups[0]?.threads.map((state) => [Number(state.root), state]));
    this.#isLoaded = true;
    forgetMarks();
    this.#show();
  }
  #stateOf(root) {
    return this.#states.get(root) ?? create(ThreadStateSchema, { root: BigInt(root) });
  }
  #show() {
    const roots = [...this.#states.keys(), ...this.#marks.newlyFollowed(this.#group)];
    this.#followed = new Map(roots.map((root) => [root, this.#marks.apply(this.#group, this.#stateOf(root))]));
    this.emit("change", this.#followed);
  }
};

// src/unread.ts
init_limits();
init_own_values();
var UnreadCount = class {
  #inputs = [];
  #gone = 0;
  /** The running count up to which all messages have expired. */
  #floor = 0;
  /** The running counts of later messages whose timers have ended, by seq. */
  #expired = /* @__PURE__ */ new Map();
  /** Those of `entries` with these seqs have expired, and leave the timeline. */
  expire(entries, seqs2) {
    this.#inputs = [];
    for (const { seq, count, header } of entries) {
      if (!seqs2.has(seq)) continue;
      if (header.eraseAtMs === 0n) this.#floor = Math.max(this.#floor, count);
      else if (header.countable && this.#expired.size < EXPIRED_UNREAD_MAX) this.#expired.set(seq, count);
    }
  }
  /** The messages between two running counts, without the expired ones, those that the user has deleted, and the recalled ones in `entries`. */
  between(cursor, head, entries, kept) {
    const read2 = Math.max(cursor, this.#floor);
    const inputs = [read2, entries[0], entries.at(-1), kept];
    if (inputs.some((input, at) => input !== this.#inputs[at])) {
      this.#inputs = inputs;
      for (const [seq, count] of this.#expired) if (count <= read2) this.#expired.delete(seq);
      const gone = /* @__PURE__ */ new Set([...this.#expired.keys(), ...recalledSeqs(read2, entries)]);
      this.#gone = [...gone].filter((seq) => !isHidden2(kept, seq)).length;
    }
    return Math.max(0, head - read2 - hiddenUnread(kept, read2) - this.#gone);
  }
};
function recalledSeqs(read2, entries) {
  const targets = /* @__PURE__ */ new Set();
  const recalled = [];
  for (let at = entries.length - 1; ; at--) {
    const entry = entries[at];
    if (entry === void 0 || entry.count <= read2) return recalled;
    if (entry.kind === "recall") targets.add(Number(entry.header.target));
    if (!entry.erased && !targets.has(entry.seq)) continue;
    if (entry.header.countable && entry.header.hlcInEventId) recalled.push(entry.seq);
  }
}

// src/group.ts
init_timeline();
init_view();
var Group = class extends Emitter {
  id;
  /** Shows which members are online or typing. */
  presence;
  moderation;
  /** Links and other invitations, and users who ask to join. */
  invites;
  /** Webhooks that post into the group, and the commands of its bots. */
  bots;
  /** Uploads files and reads those of messages. */
  media;
  /** The threads that this user follows, in a group that counts them apart. */
  threads;
  /** As `client.incoming`, for this group. It throws if the user is no member, or no longer one. */
  incoming;
  /** @internal */
  opening;
  #bytes;
  #timeline;
  #sync;
  #outbox;
  #reading;
  #position;
  #requestQueue;
  #responses;
  #settings;
  #live;
  #unread = new UnreadCount();
  #own;
  #deferred;
  /** The draft and the notices that the application knows. */
  #draft = "";
  #notices = [];
  #roster = new Roster();
  #rows;
  #tentative = new TentativeMessages();
  #store;
  #user;
  #changed;
  #advanced;
  /** Resolves when the group has its messages and its draft from the store. */
  restored;
  #view;
  #session;
  /** Why this group will have no further session. */
  #stopped;
  #head = { seq: 0, count: 0, atAll: 0 };
  #lost;
  /** The server does not send the entries of this group in this session. */
  #outside = false;
  /** Use `Folkmoot.group` instead. */
  constructor(bytes2, options, incoming) {
    super();
    this.incoming = incoming;
    this.id = groupIdText(bytes2);
    this.#bytes = bytes2;
    this.#store = options.store;
    this.#own = options.own;
    this.#deferred = options.deferred;
    this.#user = options.user;
    this.#changed = options.changed;
    this.#advanced = options.advanced;
    this.presence = new PresenceWatch(bytes2, options.random, () => this.emit("presence", this.presence.people));
    this.media = new Media(this.id, options.media);
    const changing = () => (this.opening.outdate("settings"), this.#need());
    this.moderation = new Moderation(bytes2, changing);
    this.invites = new Invites(bytes2, changing, options.changed);
    this.bots = new Bots(bytes2, () => this.#need(), (path) => new URL(options.media.access.base() ?? "").origin + path);
    this.#timeline = new Timeline(options.maxEntries);
    this.threads = new Threads(this.id, options.threadMarks, () => this.#timeline.tip);
    this.#sync = new Sync(bytes2, this.#timeline, {
      appended: (entries) => this.#appended(entries),
      prepended: (entries) => {
        this.#view?.prepend(entries);
        this.#sync.expire(entries);
        if (this.#view !== void 0) this.#responses.ask(entries[0]?.seq ?? 1, entries.at(-1)?.seq ?? 0);
        this.emit("older", entries);
      },
      reset: () => {
        this.#responses.forgetOpening();
        this.#view?.restart();
        this.emit("reset", void 0);
      },
      replaced: () => {
        this.#forgetHistory();
        options.replaced();
      },
      opening: () => isEncrypted(bytes2) ? void 0 : this.opening.asking(),
      activated: options.activated,
      periodChanged: options.changed,
      head: (head) => this.#sawHead(head),
      keep: (entries) => void this.#store?.keep(this.id, entries),
      kept: async (before, limit) => await this.#store?.page(this.id, before, limit) ?? [],
      error: (error) => this.emit("error", error),
      refused: (error) => this.#setLost(error),
      expiring: {
        id: this.id,
        store: this.#store,
        now: () => this.#own.now(),
        entries: () => this.entries,
        drop: (seqs2) => (this.#unread.expire(this.entries, seqs2), this.#timeline.drop(seqs2), this.#view?.drop(seqs2), this.threads.refresh())
      },
      random: options.random
    });
    this.#rows = new GroupRows(bytes2, this.#roster, !options.saveRequests, {
      session: () => this.#need(),
      info: ({ me, head }) => {
        if (this.me !== void 0) this.#roster.member(this.me, me);
        this.#settings.saw(me?.self);
        if (head !== void 0) this.#sawHead(head);
      },
      membersChanged: () => this.emit("members", this.members),
      cursorsChanged: () => this.emit("cursors", this.cursors)
    });
    this.#reading = new Reading(bytes2, options.random, options.deferred, options.markLeft);
    this.#position = new ReadPosition(this.#reading, this.#roster, this.#timeline, {
      me: () => this.me,
      moved: () => this.emit("cursors", this.cursors),
      accepted: options.advanced,
      isAway: options.isAway
    });
    this.#requestQueue = new RequestQueue(bytes2, options.random);
    this.#responses = new ResponseRequests(bytes2, options.random, this.#timeline, () => this.#view);
    this.#settings = new Settings(bytes2, { session: () => this.#need(), read: () => this.info(), changed: options.set });
    this.#live = new LiveSettings(bytes2, (settings) => this.emit("settings", settings));
    this.opening = new GroupOpening(this.#live, this.threads, this.#responses, options.saveRequests);
    this.#outbox = outboxOf(bytes2, options, {
      session: () => this.#session,
      need: () => this.#need(),
      tip: () => this.#timeline.tip,
      changed: () => {
        this.#view?.showUnsent(this.#outbox.items);
        this.emit("outbox", this.#outbox.items);
      }
    });
    this.on("cursors", (cursors) => {
      const own = cursors.get(this.me ?? "");
      if (own !== void 0) options.read(own);
    });
    this.on("members", () => this.#rows.readIfShrunk());
    this.restored = Promise.all([this.#restore(), this.#own.restored]).then(() => {
    });
  }
  /** The loaded messages as users see them, with edits and recalls applied. */
  get view() {
    if (this.#view === void 0) {
      this.#view = new View();
      if (!this.#own.isKnown || this.#own.get(this.id).hidden.length > 0) leaveOutHidden(this.#own, this.id, this.#view);
      this.#view.append(this.#timeline.entries, this.#timeline.first);
      this.#view.showUnsent(this.#outbox.items);
      for (const waiting of this.#deferred.reactions(this.id)) this.showReaction(...waiting);
      void this.restored.then(() => this.#store && keepResponses(this.#store, this.id, this.view));
      this.#responses.askNewest(this.#head.seq);
    }
    return this.#view;
  }
  /** The loaded part of the log: without gaps, and oldest first. */
  get entries() {
    return this.#timeline.entries;
  }
  /** Seq and chain value of the newest entry in the timeline; undefined before the first page. */
  get tip() {
    return this.#timeline.resume;
  }
  /** Whether the timeline includes the oldest entry that this user can read. */
  get complete() {
    return this.#sync.complete || this.#timeline.started && clearedTo(this.#own.get(this.id)) >= this.#timeline.first - 1;
  }
  /** Whether a message is in the archive, where it takes no reaction and no pin. */
  isArchived(seq) {
    return seq <= this.#sync.archived;
  }
  /** @internal The first seq that this user can read, and the age at which entries expire. */
  bounds = () => [Math.max(this.#sync.start, clearedTo(this.#own.get(this.id)) + 1), this.#sync.keepFor];
  get head() {
    return this.#head;
  }
  /** Messages of this client that are not in the timeline yet, oldest first. */
  get outgoing() {
    return this.#outbox.items;
  }
  /** Messages of other users in this region that are not committed yet, ordered by time. They have no seq. */
  get tentative() {
    return this.#tentative.list;
  }
  /** How far users have read, by user id. */
  get cursors() {
    return this.#roster.cursors;
  }
  /** The last message that has reached a device of each user, in groups of up to 20. `cursors` can be further. */
  get delivered() {
    return this.#roster.delivered;
  }
  /** Members by user id. Unless `hasAllMembers`, these are only some of them: use `findMembers`. */
  get members() {
    return this.#roster.members;
  }
  /** False until `members` is read, above 2,000 members, and with `saveRequests: true` above 200. */
  get hasAllMembers() {
    return this.members.size >= (this.memberCount ?? Infinity);
  }
  /** Number of members; undefined until the client knows it. */
  get memberCount() {
    return this.#roster.count;
  }
  /** Why the server does not send this group: the user is no member, or 1,000 others are open (`invalid`). It clears when that changes. */
  get lost() {
    return this.#lost;
  }
  /** Id of this user; undefined before the first connection. */
  get me() {
    const user = this.#session?.welcome.user;
    return user === void 0 || user.length === 0 ? this.#user() : userIdText(user);
  }
  /** Seq up to which this user has read on any device; undefined until a server has told it. */
  get readTo() {
    return this.#position.isKnown ? this.#position.cursor?.seq ?? 0 : void 0;
  }
  /** Number of unread messages. Unlike `client.conversations`, it counts recalled ones that are older than `entries`. */
  get unread() {
    const read2 = Math.max(this.#position.cursor?.count ?? 0, Number(this.#sync.deleted?.count ?? 0));
    return this.#unread.between(read2, this.#head.count, this.entries, this.#own.get(this.id));
  }
  /** What the user has written and not sent, on any device. It survives a reload if the client has a store. */
  get draft() {
    return this.#own.draft(this.id);
  }
  /** The lines that only this user sees, oldest first. */
  get notices() {
    return this.#own.get(this.id).notices.filter((notice) => notice.until > this.#own.now());
  }
  /**
   * Queues a message. The messages are sent in the order of the calls. `mentions` are user ids, `replyTo` is the seq of
   * the message that this one answers, and `thread` that of the first message of its thread. If the client has stopped,
   * or too many messages wait, the result has the state `failed`.
   */
  send(text, options = {}) {
    const { action = false, mentions = [], replyTo, thread, handoverId } = options;
    return this.#outbox.add(text, action, mentions, replyTo, thread, extrasOf(options), handoverId);
  }
  /** The commands of the bots that serve this group. Sending `/` and the name of one runs it: nobody sees that message. */
  commands() {
    return this.bots.commands();
  }
  /** As `send`, but the text is optional. Throws a TypeError if no server would take the message. */
  post(message) {
    checkPost(message);
    return this.send(message.text ?? "", message);
  }
  /** Changes the text of any message of this user, and keeps its kind, data and files. Resolves with the seq of the edit. */
  async editText(seq, text, options = {}) {
    return editText(this.#need(), this.#bytes, seq, text, options);
  }
  /**
   * Forwards a message with its files to up to 5 groups, but only to one if it was forwarded 5 times before. The copy
   * does not name this group, and the author only if you add `author` with a name. A poll begins again there. An encrypted
   * conversation needs the message that the user saw, not its seq.
   */
  async forward(message, ...to) {
    const copies = await forwardedCopies(await toForward(this, message), this.media, to, typeof message === "number" ? void 0 : message.author);
    return copies.map(({ group, post }) => group.post(post));
  }
  /**
   * Resolves when this group has nothing left to send: no message, reaction or read position waits for a server.
   * Without a connection, that can take long.
   */
  async flush() {
    await Promise.all([this.#reading.flush(), this.#requestQueue.flush()]);
    while (this.outgoing.some(({ state }) => state === "sending")) {
      await new Promise((resolve) => {
        const stop = this.on("outbox", () => (stop(), resolve()));
      });
    }
  }
  /** Sends a failed message again. */
  retry(outgoing) {
    this.#outbox.retry(outgoing);
  }
  /** Removes a failed message. */
  discard(outgoing) {
    this.#outbox.discard(outgoing);
  }
  /** Removes a message that waits or has failed, and recalls it if an attempt has arrived. Returns false if a server has confirmed it. */
  cancel(outgoing) {
    return this.#outbox.cancel(outgoing);
  }
  /**
   * Keeps what the user is writing. The other devices get it some seconds after the last change, if it has at most 4 KiB.
   * If the user writes on two devices at once, both texts are kept. Sending a message does not delete it: set an empty
   * text then.
   */
  setDraft(text) {
    this.#draft = text;
    this.#own.write(this.id, text);
  }
  /** Deletes messages for this user, on all devices. Nobody else notices. Resolves and rejects like `react`. */
  hide(seqs2) {
    return hideMessages(this.#own, this.#requestQueue, seqs2);
  }
  /** Deletes all current messages for this user, on all devices. Nobody else notices. */
  async clear() {
    if (this.#head.seq === 0) await this.info();
    this.#own.take(await this.#requestQueue.keep({ clearTo: BigInt(this.#head.seq) }));
  }
  /**
   * Shows a line of at most 300 characters to one member, and to nobody else, for 30 days. Only admins can do this. `user` is a
   * user id.
   */
  async tell(user, text) {
    await this.#requestQueue.tell(userIdBytes(user), text, newClientMsgId(this.#need().stamp));
  }
  /** @internal The user keeps something else about this group. */
  kept(hidden) {
    if (hidden && this.#view !== void 0) leaveOutHidden(this.#own, this.id, this.#view);
    if (this.#draft !== this.draft) this.emit("draft", this.#draft = this.draft);
    const { notices } = this.#own.get(this.id);
    if (this.#notices === notices) return;
    this.#notices = notices;
    this.emit("notices", this.notices);
  }
  /**
   * Adds a reaction of this user to a message, or removes it if `on` is false. Resolves when a server has accepted this,
   * even if the client has to reconnect first. Rejects after 30 seconds without success. The view shows it at once, and
   * takes it back if it fails.
   */
  async react(seq, emoji, on = true) {
    await this.showReaction({ seq, emoji, on }, this.#requestQueue.react(seq, emoji, on));
  }
  /** As `react`, but it waits for a connection however long that takes. With a store, it survives a reload. */
  queueReaction(seq, emoji, on = true) {
    return this.#deferred.react(this.id, seq, emoji, on);
  }
  /** @internal Shows a reaction that no server has confirmed. Returns `done`. */
  showReaction({ seq, emoji, on }, done2) {
    const end2 = this.#view?.expectReaction(seq, emoji, on) ?? (() => {
    });
    done2.then(() => setTimeout(end2, REACTION_ECHO_MS).unref?.(), end2);
    return done2;
  }
  /**
   * Votes in the poll of a message: `choices` replace the earlier vote of this user, and an empty list withdraws it.
   * Resolves and rejects like `react`.
   */
  async vote(seq, choices) {
    await this.#requestQueue.vote(seq, choices);
  }
  /** Closes a poll for good. Only its author and admins can do this. */
  async closePoll(seq) {
    await this.#requestQueue.closePoll(seq);
  }
  /**
   * Sends a red packet with money from the account of this user. Resolves with the seq of its message. Rejects with
   * `too_large` if the account contains less.
   */
  async sendPacket(packet) {
    const { seq } = await this.#requestQueue.sendPacket(packet, newClientMsgId(this.#need().stamp));
    return Number(seq);
  }
  /**
   * Takes a share out of the red packet of a message. Resolves with its cents, or with undefined if this user came too
   * late. A second call returns the same share.
   */
  async take(seq) {
    const { cents } = await this.#requestQueue.take(seq);
    return cents === 0n ? void 0 : Number(cents);
  }
  /** Lists the members who reacted to a message, voted in its poll or took a share of its red packet, one page at a time. */
  async reactors(seq, wanted = {}) {
    return findReactors(this.#need(), this.#bytes, seq, wanted);
  }
  /**
   * Reads replies in the thread that begins with the message `root`, without recalled ones. Only messages that are also
   * in the view have reactions.
   */
  async thread(root, wanted = {}) {
    return readShownReplies(this.#need(), this.#bytes, root, wanted, (messages) => {
      const latest = messages.map((message) => this.#view?.get(message.seq) ?? message);
      return latest.filter((message) => !message.recalled && !isHidden2(this.#own.get(this.id), message.seq));
    });
  }
  /** Returns any message of the group, such as a quoted one. It comes from the view or, without reactions, from a server. */
  async message(seq) {
    if (isHidden2(this.#own.get(this.id), seq)) return void 0;
    return this.#view?.get(seq) ?? (await readMessages(this.#need(), this.#bytes, [seq]))[0];
  }
  /** Reads a message and up to `reach` entries on each side of it, at most 49, without the entries up to the timeline. */
  async around(seq, reach = 25) {
    const seqs2 = Array.from({ length: 2 * reach + 1 }, (_, at) => seq - reach + at).filter((near) => near > 0);
    const own = this.#own.get(this.id);
    return (await readMessages(this.#need(), this.#bytes, seqs2)).filter((message) => !isHidden2(own, message.seq));
  }
  /** Finds the seq of the first entry at or after a time in milliseconds since 1970, or else of the newest one. */
  async seqAt(time) {
    return readSeqAt(this.#need(), this.#bytes, time);
  }
  /**
   * Reads the settings that are the same for all members. While the group is open, "settings" reports changes. With
   * `saveRequests`, the first call just after the opening may miss another client's change, which follows as that event.
   */
  async settings() {
    return await this.opening.settings() ?? this.#live.read(this.#need());
  }
  /** The settings as this client knows them; undefined before `settings()`. */
  get knownSettings() {
    return this.#live.known;
  }
  /** Reads the pinned messages, the latest first. */
  async pinned() {
    const { pins } = this.knownSettings ?? await this.settings();
    if (pins.length === 0) return [];
    const messages = await readMessages(this.#need(), this.#bytes, pins);
    const own = this.#own.get(this.id);
    return messages.filter((message) => !message.recalled && !isHidden2(own, message.seq)).reverse();
  }
  /** Changes settings of the group. Resolves and rejects like `react`. */
  async set(change) {
    await this.#refreshSettings(this.#requestQueue.set(changeToWire(change)));
  }
  /** Replaces your own data of the group: at most 1 KiB as JSON; null removes it. For admins. Resolves and rejects like `react`. */
  async setData(data) {
    await this.#refreshSettings(this.#requestQueue.setData(dataToWire(data)));
  }
  async #refreshSettings(change) {
    await change?.finally(() => this.opening.outdate("settings"));
    this.#changed();
    if (this.#live.known !== void 0 && this.#session !== void 0) await this.#live.read(this.#session).catch(() => {
    });
  }
  /**
   * Changes settings of this user for the group. Those that you leave out stay as they are. `mutedFor` turns off
   * notifications for this time, in milliseconds; `muted` does it without an end, or turns them on again.
   * `folder` has at most 32 characters; an empty one takes the group out of its folder. `unreadFrom` goes with `markedUnread`.
   */
  setOwn(change) {
    return changeOwn(this.#own, this.#requestQueue, this.#settings, this.id, change);
  }
  /** Loads `limit` older entries, and more until 50 are messages outside of threads, at most 5,000. Returns whether there may be more. Rejects with a FolkmootError. */
  loadOlder(limit) {
    return this.complete ? Promise.resolve(false) : this.#sync.loadOlder(limit);
  }
  /**
   * Marks the entries up to `seq` as read, by default all of the timeline. Resolves when a server has accepted this,
   * even if the client has to reconnect first. With a store, the mark survives a reload.
   */
  markRead(seq = this.tip?.seq ?? 0) {
    return this.#position.read(seq);
  }
  /**
   * As `markRead`, for a screen that shows new messages. `readTo`, `unread` and the conversations change at once. In a large
   * group, the server learns it some seconds later, or when the user turns away or the group is closed.
   */
  markSeen(seq = this.tip?.seq ?? 0) {
    this.#position.seen(seq);
  }
  /** @internal */
  sendMark() {
    this.#reading.sendNow();
  }
  /** Reads how far these users have read. Without `users`, it reads the cursors of all members of a small group. */
  async refreshCursors(users = []) {
    await this.#rows.cursors(users);
    return this.#roster.cursors;
  }
  /** Reads the member list again, up to 2,000 members. */
  async refreshMembers() {
    await this.info();
    await this.#rows.members();
    return this.#roster.members;
  }
  /** Finds members by the start of their nick, by their role or by their ids, one page at a time. */
  async findMembers(wanted = {}) {
    return findMembers(this.#need(), this.#bytes, wanted);
  }
  /** Counts the members who have read each of these entries, including its sender. At most 100 entries. */
  async receipts(seqs2) {
    return readReceipts(this.#need(), this.#bytes, seqs2);
  }
  /**
   * Lists the members who have read an entry, one page at a time, in groups of up to 200 members. With `unread`, it
   * lists the members who can see the entry but have not read it, in groups of up to 10,000 members.
   */
  async readers(seq, wanted = {}) {
    return findReaders(this.#need(), this.#bytes, seq, wanted);
  }
  /** Reads the name, kind, number of members and home region of the group. */
  info() {
    return this.#rows.info();
  }
  /** @internal Takes over a message from an earlier visit. */
  restore(message) {
    this.#outbox.restore(message);
  }
  /** Begins the timeline with the newest entries of the store. */
  async #restore() {
    if (this.#store === void 0) return;
    await this.#store.open();
    if (!this.#sync.restore(await this.#store.page(this.id, void 0, FIRST_PAGE))) void this.#store.forget(this.id);
  }
  /** Forgets all positions in the log: the server's log may be shorter, and each of them only grows. */
  #forgetHistory() {
    void this.#store?.forget(this.id);
    this.#unread = new UnreadCount();
    this.#head = { seq: 0, count: 0, atAll: 0 };
    this.#roster.clear();
    this.#position.forget();
    this.#live.forgetVersion();
  }
  /** @internal Tries again if the session had too many groups for this one. Returns whether it does. */
  takeFreePlace() {
    if (!this.#outside || this.#lost?.code !== Code.Invalid || this.#session === void 0) return false;
    this.#outside = false;
    this.attach(this.#session);
    return true;
  }
  /** @internal The user has been let in, or messages of the timeline can be opened now. */
  gotKeys(readsAgain) {
    if (this.#sync.waitsForKeys && this.#session !== void 0) this.attach(this.#session);
    if (readsAgain) this.#sync.readAgain();
  }
  /** @internal */
  report(error) {
    this.emit("error", error);
  }
  /** @internal */
  resumePoint(withOpening) {
    return this.#sync.resume(withOpening);
  }
  /** @internal What the list of conversations needs to compute the row of this group. Undefined: it has to ask. */
  openLog(isBlocked) {
    const own = this.members.get(this.me ?? "");
    if (!this.#computesRow || own === void 0 || this.#session === void 0 || this.#outside || !this.#position.isKnown) return void 0;
    const { followed, loaded } = this.threads;
    return {
      ...this.#live.current,
      me: own.user,
      isAdmin: own.role >= 3 /* ADMIN */,
      entries: this.entries,
      threads: loaded ? followed.values() : void 0,
      after: this.#sync.complete ? 0 : this.#timeline.first - 1,
      tip: this.#timeline.tip,
      readTo: this.readTo ?? 0,
      keepFor: this.#sync.keepFor ?? 0,
      refreshThreads: () => this.threads.refresh(),
      isBlocked
    };
  }
  /** @internal Uses a new session. */
  attach(session, activated) {
    let stop = () => {
    };
    const failed = new Promise((resolve) => stop = this.on("error", resolve));
    this.opening.activating(Promise.race([this.#attach(session, activated), failed]).finally(stop));
  }
  async #attach(session, activated) {
    if (this.#store !== void 0) await this.restored;
    if (this.#stopped) return;
    this.#session = session;
    this.#outside = false;
    this.#requestQueue.attach(session);
    this.#tentative.clear();
    this.#outbox.again();
    const answer = await this.#sync.attach(session, activated);
    if (this.#session !== session) return;
    this.#reading.attach(session);
    this.#outside = answer === void 0;
    if (answer !== void 0) void this.#readState(session, answer, isEncrypted(this.#bytes) ? void 0 : answer.opening);
  }
  /** Reads what the log and the `Opening` do not contain, after the server has activated the group. */
  async #readState(session, answer, opening) {
    const { started } = this.#timeline;
    this.#setLost(void 0);
    if (this.#sync.waitsForKeys) this.#changed();
    this.presence.attach(session);
    this.opening.take(session, this.#head.seq, opening);
    if (this.me !== void 0) this.#roster.cursor(this.me, answer.cursor);
    this.#position.isKnown = true;
    this.markSeen(this.#deferred.waitingMark(this.id));
    const read2 = this.#rows.activated(opening?.info, opening?.admins ?? [], started);
    this.emit("cursors", this.#roster.cursors);
    this.#outbox.kick();
    if (started && this.#computesRow) this.#advanced();
    await read2;
    this.emit("cursors", this.#roster.cursors);
  }
  /** A request for the row notes a delivery in a small group. Only the gate knows which line an encrypted one may show. */
  get #computesRow() {
    return (this.memberCount ?? 0) > DELIVERY_GROUP && !isEncrypted(this.#bytes);
  }
  /** @internal Stops using the session, which has ended. */
  detach() {
    this.#session = void 0;
    this.opening.doubt();
    this.#reading.detach();
    this.#requestQueue.detach();
    this.#responses.detach();
    this.threads.attach(void 0);
    this.presence.detach();
    this.#sync.detach();
  }
  /** @internal Handles a message that the server sent for this group without a request. */
  push(body) {
    switch (body.case) {
      case "activated": {
        const answer = body.value;
        this.#sync.activated(answer);
        if (!answer.resumed && answer.error === void 0 && this.#session !== void 0) void this.#readState(this.#session, answer);
        return;
      }
      case "deliver":
        return this.#sync.deliver(body.value);
      case "gap":
        this.opening.doubt();
        this.threads.refresh();
        void this.#refreshSettings();
        return this.#sync.behind(body.value.head);
      case "bump":
        if (this.#outside && this.#session !== void 0) return this.attach(this.#session);
        return this.#sync.behind(body.value.head);
      case "rowsChanged": {
        const { rows } = body.value;
        const changed3 = this.#roster.rows(rows);
        this.#settings.rows(rows, this.me);
        this.#live.rows(rows);
        if (changed3.cursors) this.emit("cursors", this.#roster.cursors);
        if (changed3.members && this.#computesRow) this.#advanced();
        if (changed3.members) this.emit("members", this.#roster.members);
        return;
      }
      case "responsesChanged":
        return this.#responses.pushed(body.value);
      case "threadsChanged":
        return this.threads.refresh();
      case "profileChanged":
        this.#live.profile(body.value);
        return this.#computesRow ? this.#advanced() : void 0;
      case "presenceChanged":
        return this.presence.told(body.value);
      case "tentative":
        return this.#tell(body.value);
      case "accessLost":
        this.#setLost(FolkmootError.of(body.value.code));
    }
  }
  #setLost(why) {
    this.#outside = why !== void 0;
    if (why?.code !== this.#lost?.code) this.emit("lost", this.#lost = why);
    if (why !== void 0) this.emit("error", why);
  }
  /** @internal Stops this group for good. Everything that waits for a session fails with `why`. */
  shut(why) {
    this.#stopped = why;
    this.sendMark();
    this.detach();
    this.#reading.close(why);
    this.#requestQueue.close(why);
    this.#outbox.close(why);
  }
  #need() {
    if (this.#session === void 0) throw this.#stopped ?? disconnected("not connected now");
    return this.#session;
  }
  #tell(push) {
    this.#tentative.take(push, this.me, this.#outbox);
    this.#outbox.covered(this.#timeline.tip);
    this.emit("tentative", this.tentative);
  }
  #appended(entries) {
    let members = false;
    let told = false;
    let read2 = false;
    for (const entry of entries) {
      told = this.#tentative.committed(entry) || told;
      members = this.#roster.entry(entry) || members;
      const own = entry.sender !== "" && entry.sender === this.me;
      if (entry.mentions.includes(this.me ?? "") || entry.answers === this.me) this.opening.outdate("inbox");
      if (own) this.#outbox.seen(entry.clientMsgId, entry.seq);
      if (entry.header.countable && !entry.header.scheduled && (own || this.#roster.cursors.has(entry.sender))) {
        read2 = this.#roster.cursor(entry.sender, entry) || read2;
      }
    }
    const last = entries.at(-1);
    if (last !== void 0 && last.seq > this.#head.seq) {
      this.#head = { seq: last.seq, count: last.count, atAll: last.atAll };
    }
    this.#outbox.covered(this.#timeline.tip);
    const begins = this.#view?.messages.length === 0;
    this.#view?.append(entries, this.#timeline.first);
    this.#sync.expire(entries);
    if (begins) this.#responses.askNewest(this.#head.seq);
    this.threads.appended(entries);
    this.#advanced();
    this.emit("entries", entries);
    if (told) this.emit("tentative", this.tentative);
    this.emit("head", this.#head);
    if (members) this.emit("members", this.#roster.members);
    if (read2) this.emit("cursors", this.#roster.cursors);
  }
  #sawHead(head) {
    if (Number(head.seq) <= this.#head.seq) return;
    this.#head = { seq: Number(head.seq), count: Number(head.count), atAll: Number(head.atAll) };
    this.emit("head", this.#head);
  }
};

// src/client.ts
init_group_lists();

// src/hello.ts
init_esm();
init_client_pb();
init_ids();
init_inflate();
init_limits();
var FEATURES2 = ["rows", "bumps", "bump_lists", "tentative", "chat", "threads", "blanks", "faces", "mark_pauses"];
function resumePoints(open, used) {
  const latest = [...used].filter(({ id }) => !isEncrypted(id)).slice(-HELLO_OPENINGS);
  return [...open].slice(0, HELLO_GROUPS).map((group) => group.resumePoint(latest.includes(group)));
}
function helloOf(options, followsEdges, active, fields) {
  const { own, contacts, ...rest } = fields;
  const { encryption, client = "folkmoot-web/0.1.0", visit = false } = options;
  return create(HelloSchema, {
    ...rest,
    ...own && { own },
    ...contacts && { contacts },
    active,
    versionMin: VERSION_MIN,
    versionMax: VERSION_MAX,
    features: [
      ...FEATURES2,
      ...followsEdges ? ["edges"] : [],
      ...canInflate() ? ["deflate"] : [],
      ...encryption ? ["encrypted"] : []
    ],
    client,
    visit,
    me: !visit
  });
}

// src/client.ts
init_ids();
init_limits();
init_link_preview();
init_moderator_notice();

// src/own.ts
init_esm();
init_errors();
init_own_pb();
init_ids();
init_limits();
init_moderator_notice();
init_own_values();
var hlc = (text) => BigInt(`0x${text}`);
var Own = class {
  /** Resolves when the client has what the store has. */
  restored;
  /** Resolves when the client knows which messages the user has deleted, or after a short time. */
  known;
  isKnown = false;
  /** The clock by which mutes and notices end: that of the last session. */
  now = () => Date.now();
  #store;
  /** Called with the id of a group, and whether other messages are deleted now. */
  #changed;
  #values = new OwnValues();
  #writing = /* @__PURE__ */ new Set();
  /** The drafts that the store had before this client, by group. Undefined: only this client has written one. */
  #oldDrafts = /* @__PURE__ */ new Map();
  #since = hlcText(0n);
  #session;
  #first = new FirstPage();
  /** Opens the drafts of encrypted conversations. */
  #open;
  #learn;
  #asking = false;
  /** Changes may have been missed. */
  #stale = false;
  /** The server may have lost changes. */
  #isDoubted = false;
  #timer;
  #saved = Promise.resolve();
  /** `Folkmoot` makes it. */
  constructor(store, changed3, open) {
    this.#open = open;
    this.#store = store;
    this.#changed = changed3;
    this.known = new Promise((resolve) => {
      this.#learn = () => {
        this.isKnown = true;
        resolve();
      };
    });
    if (store === void 0) this.#learn();
    else setTimeout(this.#learn, OWN_WAIT_MS);
    this.restored = this.#restore();
  }
  get(group) {
    return this.#values.get(group);
  }
  draft(group) {
    return this.#values.draft(group);
  }
  /** Keeps what the user is writing. Other devices get it after a pause, and learn at once that it was sent. */
  write(group, text) {
    if (this.draft(group) === text) return;
    this.#oldDrafts.set(group, this.#oldDrafts.get(group));
    this.#values.write(group, text);
    this.#changed(group, false);
    void this.#keepDraft(group);
    this.#saveAfter(text === "" ? 0 : DRAFT_PAUSE_MS);
  }
  /** Adds a text to a draft. Resolves when the store has written it. */
  async addToDraft(group, text) {
    await this.restored;
    this.write(group, both(text, this.draft(group)));
    await this.#store?.keepDraft(group, this.#values.unsaved(group));
  }
  /** Gives the store of another user its drafts back, and writes no more to it. */
  undoDrafts() {
    for (const [group, text] of this.#oldDrafts) void this.#store?.keepDraft(group, text);
    this.#store = void 0;
  }
  /** Takes what the server has. */
  take({ groups }) {
    this.#take(groups.map(keptOf));
  }
  /** Replaces everything with what the server has. Deleted seqs that it has lost would hide new messages. */
  readAgain() {
    this.#isDoubted = true;
    void this.#ask();
  }
  #take(states) {
    let isNew = false;
    for (const [group, now] of states) {
      const before = this.get(group);
      if (!this.#values.take(group, now)) continue;
      isNew = true;
      void this.#keepDraft(group);
      this.#changed(group, JSON.stringify(before.hidden) !== JSON.stringify(now.hidden));
    }
    if (isNew) this.#keep();
  }
  /** Takes what the server sent without a request. Returns whether it was for this. */
  push(body) {
    const user = this.#session?.welcome.user;
    if (body.case === "gap" && user?.length === 16 && sameBytes(body.value.group, selfGroupBytes(user))) void this.#ask();
    if (body.case !== "ownChanged") return false;
    this.take(body.value);
    return true;
  }
  /** Returns what Hello asks for. */
  asking() {
    return this.#isDoubted ? void 0 : this.#first.ask(hlc(this.#since));
  }
  attach(session) {
    this.#session = session;
    this.now = () => session.now();
    void this.#ask(session.welcome.own);
  }
  detach() {
    this.#session = void 0;
    clearTimeout(this.#timer);
  }
  async #restore() {
    const [kept, drafts] = await Promise.all([this.#store?.own(), this.#store?.drafts()]);
    if (kept !== void 0) {
      const { since, groups } = JSON.parse(kept);
      this.#since = since;
      this.#isDoubted ||= groups.some(([group, { notices }]) => isSelfGroup(group) && notices.length > 0);
      for (const [group, value] of groups) if (this.#values.take(group, value)) this.#changed(group, value.hidden.length > 0);
      this.#learn();
    }
    for (const [group, text] of drafts ?? []) {
      this.#oldDrafts.set(group, text);
      this.#values.restore(group, text);
      this.#changed(group, false);
    }
  }
  /** Asks for what has changed, and saves the drafts. `first`: the first page, from Welcome. */
  async #ask(first) {
    this.#first.keep(this.#isDoubted ? void 0 : first);
    this.#stale = true;
    if (this.#asking) return;
    this.#asking = true;
    await this.restored;
    try {
      while (this.#stale && this.#session !== void 0) {
        this.#stale = false;
        try {
          await this.#askAll(this.#session);
          this.#saveAfter(0);
        } catch (thrown) {
          const error = asError(thrown);
          if (!error.temporary || error.code === LocalCode.Disconnected) return;
          this.#stale = true;
          await new Promise((resolve) => setTimeout(resolve, Math.max(error.retryAfterMs, LIST_RETRY_MS)));
        }
      }
    } finally {
      this.#asking = false;
      this.#learn();
    }
  }
  async #askAll(session) {
    if (this.#isDoubted) {
      this.#isDoubted = false;
      this.#since = hlcText(0n);
      this.#values.doubt();
    }
    const since = hlc(this.#since);
    let [page, latest] = [new Uint8Array(), since];
    for (let pages = 0; pages < LIST_PAGES; pages++) {
      const first = pages === 0 ? this.#first.take(since) : void 0;
      if (first !== void 0) await this.#open?.({ case: "own", value: first });
      const answer = first ?? await session.request({ case: "getOwn", value: create(GetOwnSchema, { since, page }) }, "own");
      this.take(answer);
      if (answer.since > latest) latest = answer.since;
      page = answer.next;
      if (page.length === 0) break;
    }
    this.#take(this.#values.unconfirmed);
    this.#since = hlcText(latest);
    this.#keep();
  }
  #saveAfter(ms) {
    clearTimeout(this.#timer);
    if (this.#session !== void 0) this.#timer = setTimeout(() => void this.saveNow(), ms);
  }
  /** Sends the drafts without a pause, if there is a session. */
  saveNow() {
    return this.#saved = this.#saved.then(() => this.#save());
  }
  async #save() {
    const session = this.#session;
    for (const group of this.#values.toSave) {
      if (session === void 0 || session !== this.#session) return;
      const after = hlc(this.get(group).drafted);
      const value = create(UpdateOwnSchema, { group: groupIdBytes(group), draft: this.#values.sending(group), after });
      try {
        this.take(await session.request({ case: "updateOwn", value }, "own"));
      } catch (thrown) {
        const error = asError(thrown);
        if (error.code === Code.NotFound) {
          this.#values.forget(group);
          void this.#keepDraft(group);
        } else if (error.code === LocalCode.Encryption) {
          this.#saveAfter(6 * LIST_RETRY_MS);
          continue;
        } else {
          return this.#saveAfter(Math.max(error.retryAfterMs, error.temporary ? LIST_RETRY_MS : 6 * LIST_RETRY_MS));
        }
      }
      if (this.#values.toSave.includes(group)) this.#saveAfter(DRAFT_PAUSE_MS);
    }
  }
  #keep() {
    void this.#store?.keepOwn(JSON.stringify({ since: this.#since, groups: [...this.#values.groups] }));
  }
  /** Writes only the latest text: the user types faster than some devices write. */
  async #keepDraft(group) {
    if (this.#store === void 0 || this.#writing.has(group)) return;
    this.#writing.add(group);
    for (let written2 = null; written2 !== this.#values.unsaved(group); ) {
      written2 = this.#values.unsaved(group);
      await this.#store?.keepDraft(group, written2);
    }
    this.#writing.delete(group);
  }
};

// src/client.ts
init_own_values();

// src/people.ts
init_esm();
init_app_data();
init_attachments();
init_client_pb();
init_contacts_pb();
init_ids();
init_limits();
function detailsOf(person) {
  const { status, data, hidesReceipts, disabled, kind, untilMs, quietTime: quiet } = person;
  return {
    ...faceOf(person),
    status,
    data: dataFromWire(data),
    ...hidesReceipts && { hidesReceipts },
    ...disabled && { disabled },
    ...kind !== "" && { kind },
    ...untilMs > 0n && { until: Number(untilMs) },
    ...quiet && { quietTime: { from: quiet.fromMinute, to: quiet.toMinute, until: Number(quiet.untilMs), zone: quiet.zone } }
  };
}
var People = class {
  /** The friends, requests and blocked users of this user. */
  contacts;
  #session;
  #media;
  #faces;
  /** The latest session, which may have ended. */
  #latest;
  #own;
  /** `Folkmoot` makes it. `session` throws while the client is disconnected. */
  constructor(session, contacts, faces, media) {
    this.#session = session;
    this.#media = media;
    this.#faces = faces;
    this.contacts = contacts;
  }
  /** The details of this user when the latest session began. Undefined if its server has not sent them: ask `details` then. */
  get own() {
    return this.#own;
  }
  /** Whether the server of the current session sends faces. */
  get hasFaces() {
    return this.#latest?.alive === true && this.#latest.welcome.features.includes("faces");
  }
  /**
   * The name and picture of a user, if this session has got them along with messages of a group with more than 200 members.
   * The client's event "faces" reports new and changed ones. Ask `details` for those that do not arrive.
   */
  face(user) {
    return this.#faces.known.get(user);
  }
  /** @internal A session began. */
  attach(session) {
    const { me } = session.welcome;
    this.#latest = session;
    this.#own = me && detailsOf(me);
  }
  /**
   * Reads the names of users, by user id. Users without a name have an empty one. Users whose names the server cannot
   * read now are missing.
   */
  async get(users) {
    const [session, wanted] = [this.#session(), [...new Set(users)].map(userIdBytes)];
    const names = /* @__PURE__ */ new Map();
    for (let at = 0; at < wanted.length; at += NAMED_PEOPLE) {
      const value = create(GetPeopleSchema, { users: wanted.slice(at, at + NAMED_PEOPLE) });
      const { people } = await session.request({ case: "getPeople", value }, "people");
      for (const { user, name } of people) names.set(userIdText(user), name);
    }
    return names;
  }
  /** Reads name, picture, status and data of users, by user id. Users whom the server cannot read now are missing. */
  async details(users) {
    const [session, wanted] = [this.#session(), [...new Set(users)].map(userIdBytes)];
    const all = /* @__PURE__ */ new Map();
    for (let at = 0; at < wanted.length; at += NAMED_PEOPLE) {
      const value = create(GetDetailsSchema, { users: wanted.slice(at, at + NAMED_PEOPLE) });
      const { people } = await session.request({ case: "getDetails", value }, "people");
      for (const person of people) all.set(userIdText(person.user), detailsOf(person));
      this.#faces.take(people.filter(({ user }) => this.face(userIdText(user))));
    }
    return all;
  }
  /** Returns the address of the picture of a user, for an `img`. It is valid for half an hour, or until the user changes the picture. */
  pictureUrl(user, picture) {
    return this.#filesOf(userIdBytes(user)).url(picture);
  }
  /** Reads the picture of a user. */
  readPicture(user, picture) {
    return this.#filesOf(userIdBytes(user)).read(picture);
  }
  /** Uploads a picture, which all users then see as that of this user; null removes it. */
  async setPicture(file) {
    const picture = file === null ? {} : toWire(await this.#filesOf(this.#session().welcome.user).upload(file).done);
    await this.#session().request({ case: "updateDetails", value: create(UpdateDetailsSchema, { picture }) }, "ok");
  }
  /** Sets the status of this user: a line of at most 140 characters. */
  async setStatus(status) {
    await this.#session().request({ case: "updateDetails", value: create(UpdateDetailsSchema, { status }) }, "ok");
  }
  /**
   * Turns receipts on or off, for all devices. While they are off, others do not learn what has reached this user and
   * what this user has read, and this user does not learn it of them.
   */
  async setReceipts(on) {
    await this.#session().request({ case: "updateDetails", value: create(UpdateDetailsSchema, { hidesReceipts: !on }) }, "ok");
  }
  /** Sets the quiet time for all devices, in the time zone of this one. What you leave out is turned off. */
  async setQuietTime({ from = 0, to = 0, until = 0 }) {
    const zone = { zone: Intl.DateTimeFormat().resolvedOptions().timeZone, utcOffsetMinutes: 0 - (/* @__PURE__ */ new Date()).getTimezoneOffset() };
    const quietTime = { ...from !== to && { fromMinute: from, toMinute: to, ...zone }, untilMs: BigInt(Math.ceil(until)) };
    await this.#session().request({ case: "updateDetails", value: create(UpdateDetailsSchema, { quietTime }) }, "ok");
  }
  #filesOf(user) {
    return this.#media(groupIdText(selfGroupBytes(user)));
  }
  /** Finds a user by the id that your application uses: the `sub` of its tokens. */
  async find(subject) {
    const value = create(FindUserSchema, { subject });
    const { people: [found] } = await this.#session().request({ case: "findUser", value }, "people");
    return found && { user: userIdText(found.user), name: found.name };
  }
  /** Sets what other users see of this user. */
  async setCard(card) {
    await this.#session().request({ case: "setCard", value: create(SetCardSchema, card) }, "ok");
    this.contacts.refresh();
  }
  /** Asks a user to become friends, with a greeting of at most 200 characters. If both ask, they are friends at once. */
  ask(user, greeting = "") {
    return this.#decide(user, { friend: true, text: greeting });
  }
  /**
   * Accepts the request of a user. Or, with `false`, declines it, withdraws one's own request, or ends the friendship.
   * The other user does not learn that a request was declined.
   */
  answer(user, friends) {
    return this.#decide(user, { friend: friends });
  }
  /** Declines the invitation of a user into a group. The other user does not learn about it. */
  decline(user, group) {
    return this.#decide(user, { decline: groupIdBytes(group) });
  }
  /** Gives a user a name that nobody else sees. An empty one removes it. */
  remark(user, name) {
    return this.#decide(user, { remark: name });
  }
  /**
   * Blocks a user, or no longer does. A blocked user is no friend, and cannot write to this user, send requests, or add
   * this user to groups.
   */
  block(user, blocked) {
    return this.#decide(user, { blocked });
  }
  /** Watches which of these friends and colleagues are online, and no longer the previous ones: `contacts.online` has them. */
  watch(users) {
    this.contacts.watch(users);
  }
  async #decide(user, what) {
    const value = create(UpdateContactSchema, { ...what, user: userIdBytes(user) });
    this.contacts.told(await this.#session().request({ case: "updateContact", value }, "contacts"));
    return this.contacts.get(user);
  }
};

// src/client.ts
init_browser();

// src/push.ts
init_esm();
init_errors();
init_push_pb();
init_ids();
init_limits();
var bytes = (key) => new Uint8Array(key ?? new ArrayBuffer(0));
var Push = class {
  #session;
  /** `Folkmoot` makes it. `session` throws while the client is disconnected. */
  constructor(session) {
    this.#session = session;
  }
  /**
   * Subscribes this browser. The user must have allowed notifications. Call it at each start of your application: it
   * renews what the browser or the server has lost. The service worker gets an event `push` with `data.json()`: `title`,
   * `body`, `messages`, `conversations`, and `group` if all messages are in the same one.
   */
  async subscribe(registration, settings = {}) {
    const { key } = await this.#offer();
    const { pushManager } = registration;
    let subscription = await pushManager.getSubscription();
    if (subscription !== null && !sameBytes(bytes(subscription.options.applicationServerKey), key)) {
      await subscription.unsubscribe();
      subscription = null;
    }
    subscription ??= await pushManager.subscribe({ userVisibleOnly: true, applicationServerKey: new Uint8Array(key).buffer });
    const value = { endpoint: subscription.endpoint, key: bytes(subscription.getKey("p256dh")), secret: bytes(subscription.getKey("auth")) };
    await this.#set({ ...settings, service: { case: "web", value } });
  }
  /**
   * Registers a device that gets notifications through APNs, FCM or the push service of your application. With `key`, `app`
   * or `sandbox`, it fails with `unknown_request` until all nodes know them.
   */
  async register(token, settings = {}) {
    if (settings.key?.length === 0) throw FolkmootError.of(Code.Invalid);
    const needsKeySupport = settings.key || settings.app || settings.sandbox;
    if (needsKeySupport && !(await this.#offer()).acceptsKeys) throw FolkmootError.of(Code.UnknownRequest);
    if ("apns" in token) return this.#set({ ...settings, service: { case: "apns", value: token.apns } });
    if ("fcm" in token) return this.#set({ ...settings, service: { case: "fcm", value: token.fcm } });
    return this.#set({ ...settings, service: { case: "other", value: token } });
  }
  /** Ends the notifications of this device. Pass the registration in browsers: it then works without a connection too. */
  async remove(registration) {
    const subscription = await registration?.pushManager.getSubscription();
    await subscription?.unsubscribe();
    await this.#session().request({ case: "setPush", value: create(SetPushSchema) }, "ok");
  }
  #offer() {
    return this.#patiently(() => this.#session().request({ case: "getPush", value: create(GetPushSchema) }, "pushOffer"));
  }
  async #set(target) {
    const value = create(SetPushSchema, { target });
    await this.#patiently(() => this.#session().request({ case: "setPush", value }, "ok"));
  }
  /** A new cluster supports push notifications after some seconds. */
  async #patiently(request) {
    for (let tries = 1; ; tries++) {
      try {
        return await request();
      } catch (thrown) {
        const error = asError(thrown);
        const mayHelp = error.code === Code.UnknownRequest || error.temporary && error.code !== LocalCode.Disconnected;
        if (!mayHelp || tries >= PUSH_TRIES) throw error;
        await new Promise((resolve) => setTimeout(resolve, Math.max(error.retryAfterMs, LIST_RETRY_MS)));
      }
    }
  }
};

// src/reports.ts
init_esm();
init_utils();
init_emitter();
init_errors();
init_reports_pb();
init_ids();
init_limits();
init_moderator_notice();
var REPORT_TEXT_MAX = 300;
var PROOF_MAX = 65536;
var invalid2 = (why) => new FolkmootError(Code.Invalid, "invalid", why, false);
function checkLength(text) {
  if ([...text].length <= REPORT_TEXT_MAX) return;
  throw new FolkmootError(Code.TooLarge, "too_large", `the text can have ${REPORT_TEXT_MAX} characters`, false);
}
function targetToWire(target) {
  if (!("group" in target)) return { user: userIdBytes(target.user) };
  const { group, message, seq = message?.seq ?? 0, quote = message?.text ?? "", withContext = false } = target;
  if (message !== void 0 && message.seq !== seq) throw invalid2("`seq` is not that of `message`");
  if (("seq" in target || message !== void 0) && !(Number.isSafeInteger(seq) && seq > 0))
    throw invalid2("a message is named by its seq");
  const start = [...quote].slice(0, REPORT_QUOTE_MAX).join("");
  const proof = message?.proof !== void 0 && message.proof.length <= PROOF_MAX ? message.proof : void 0;
  return { group: groupIdBytes(group), seq: BigInt(seq), quote: start, proof, withContext };
}
var Reports = class extends Emitter {
  #session;
  #notices = [];
  /** `Folkmoot` makes it. `session` throws while the client is disconnected. */
  constructor(session) {
    super();
    this.#session = session;
  }
  /**
   * Sends a report, with a text of at most 300 characters. Repeating it changes nothing; with another reason or text
   * it rejects with `already_exists`. After 20 in a day, it rejects with `too_many_requests`.
   */
  async send(target, reason, text = "") {
    const number = REPORT_REASONS.indexOf(reason) + 1;
    if (number === 0) throw invalid2(`the reason must be one of: ${REPORT_REASONS.join(", ")}`);
    checkLength(text);
    const value = create(SendReportSchema, { ...targetToWire(target), reason: number, text });
    await this.#session().request({ case: "sendReport", value }, "ok");
  }
  /** The latest decisions about this user and about their reports, oldest first. A change makes a new array. */
  get notices() {
    return this.#notices;
  }
  /** Sets `seen` of a notice, on all devices. */
  markSeen(id) {
    return this.#answer(id, "");
  }
  /** Objects to a decision with at most 300 characters, so that moderators look again. It needs `mayAnswer`, and ends it. */
  async answer(id, text) {
    if (text.trim() === "") throw invalid2("an answer needs a text");
    checkLength(text);
    await this.#answer(id, text);
  }
  /** @internal */
  take(notices, now) {
    const current2 = notices.filter(({ until }) => until > now);
    if (JSON.stringify(current2) === JSON.stringify(this.#notices)) return;
    this.#notices = current2;
    this.emit("notices", current2);
  }
  async #answer(id, text) {
    const value = create(AnswerNoticeSchema, { id: hexToBytes(id), text });
    await this.#session().request({ case: "answerNotice", value }, "ok");
  }
};

// src/client.ts
init_session();

// src/store/owner.ts
init_errors();
init_ids();
var StoreOwner = class {
  /** Whether a server has confirmed that the client's user owns the store. */
  isConfirmed = false;
  #store;
  #known;
  constructor(store) {
    this.#store = store;
  }
  /** Id of the user, from the store or the first session. */
  get user() {
    return this.#known?.user;
  }
  async restore() {
    this.#known = await this.#store?.owner();
  }
  /** Ends the session and throws if the store belongs to another user. */
  check(session) {
    const { cluster, user } = session.welcome;
    const owner = { cluster, user: user.length === 0 ? "" : userIdText(user) };
    const known = this.#known;
    if (known === void 0) {
      this.#known = owner;
      void this.#store?.rememberOwner(owner);
    } else if (this.#store !== void 0 && (known.user !== owner.user || known.cluster !== owner.cluster)) {
      session.goodbye();
      const help = "this store belongs to another user: use another name or file for each user";
      throw new FolkmootError(LocalCode.Closed, "wrong_store", help, false);
    }
    this.isConfirmed = true;
  }
};

// src/tabs.ts
init_esm();
init_errors();
init_client_pb();
init_ids();

// src/lead.ts
init_browser();
var Lead = class {
  #name;
  #changed;
  #stopListening;
  /** Ends this tab's request for the lock, whether it waits or holds the lock. Undefined while frozen and after `leave`. */
  #claim;
  #leads = false;
  /** Calls `changed` when this tab begins or ceases to lead. */
  constructor(name, changed3) {
    this.#name = name;
    this.#changed = changed3;
    this.#stopListening = onFreeze(() => this.#giveUp(), () => void this.join());
  }
  get leads() {
    return this.#leads;
  }
  /** Leads if no other tab does, and otherwise waits for its turn. Resolves when this is decided. */
  join() {
    return this.#request({ ifAvailable: true });
  }
  /** Takes the lead from a tab that does not answer. */
  steal() {
    if (this.#claim !== void 0 && !this.#leads) void this.#request({ steal: true });
  }
  leave() {
    this.#stopListening();
    this.#giveUp();
  }
  #giveUp() {
    this.#set(false);
    this.#claim?.abort();
    this.#claim = void 0;
  }
  /** Without options, it waits until the lock is free. */
  async #request(options) {
    const manager = locks();
    if (manager === void 0) return this.#set(true);
    this.#claim?.abort();
    const { signal } = this.#claim = new AbortController();
    const released = new Promise((resolve) => signal.addEventListener("abort", resolve));
    return new Promise((decided) => {
      manager.request(this.#name, options ?? { signal }, async (lock) => {
        decided();
        if (signal.aborted) return;
        if (lock === null) return void this.#request();
        this.#set(true);
        await released;
      }).catch((error) => {
        decided();
        if (signal.aborted) return;
        const isStolen = error.name === "AbortError";
        this.#set(!isStolen);
        if (isStolen) void this.#request();
      });
    });
  }
  #set(leads) {
    if (this.#leads === leads) return;
    this.#leads = leads;
    this.#changed(leads);
  }
};

// src/tabs.ts
init_limits();
var OK = { case: "ok", value: { $typeName: "folkmoot.v1.Ok" } };
var Tabs = class _Tabs {
  /** Connects to the server through the leading tab. */
  Socket;
  #channel;
  #hooks;
  /** The other tabs, with their groups and the features of their Hello. */
  #others = /* @__PURE__ */ new Map();
  /** The other tabs that are in use, each with the timer that ends this if the tab falls silent. */
  #inUse = /* @__PURE__ */ new Map();
  #sockets = /* @__PURE__ */ new Map();
  #lead;
  #isClosed = false;
  constructor(name, hooks) {
    this.#hooks = hooks;
    this.#channel = new BroadcastChannel(name);
    this.#channel.onmessage = (event) => this.#hear(event.data);
    this.#lead = new Lead(name, (leads) => leads ? this.#beginLeading() : this.#stopLeading());
    const [channel, sockets, lead] = [this.#channel, this.#sockets, this.#lead];
    this.Socket = class extends TabSocket {
      constructor() {
        super(channel, sockets, () => lead.steal());
      }
    };
  }
  /** Joins the tabs with this name. */
  static async join(name, hooks) {
    const tabs = new _Tabs(name, hooks);
    await tabs.#lead.join();
    return tabs;
  }
  get leads() {
    return this.#lead.leads;
  }
  /** Returns whether another tab uses the group through this one. */
  uses(group) {
    return [...this.#others.values()].some(({ groups }) => groups.has(group));
  }
  /** Whether the user is using another tab that shares this tab's session. */
  get isInUse() {
    return this.#inUse.size > 0;
  }
  /** The session of this tab began. */
  online() {
    if (this.leads) this.#tell({ kind: "online" });
  }
  /** The session of this tab ended. */
  offline() {
    if (!this.leads) return;
    this.#forgetOthers();
    this.#tell({ kind: "offline" });
  }
  /** Passes on what the server sent without a request. */
  push(body) {
    for (const tab of this.#others.keys()) this.#answer(tab, 0n, body);
  }
  close() {
    this.#end("this client was closed");
    this.offline();
    this.#lead.leave();
    this.#isClosed = true;
    this.#channel.close();
  }
  #beginLeading() {
    this.#end("this tab leads now");
    setTimeout(() => this.#hooks.connect());
  }
  #stopLeading() {
    for (const tab of this.#others.keys()) this.#tell({ kind: "close", tab });
    this.#forgetOthers();
    this.#hooks.session()?.goodbye();
  }
  #forgetOthers() {
    this.#others.clear();
    this.#inUse.forEach((timer) => clearTimeout(timer));
    this.#inUse.clear();
  }
  #setAway(tab, isAway) {
    clearTimeout(this.#inUse.get(tab));
    if (isAway) this.#inUse.delete(tab);
    else this.#inUse.set(tab, setTimeout(() => this.#setAway(tab, true), TAB_SILENCE_MS));
    this.#hooks.useChanged();
  }
  #tell(note) {
    if (this.#isClosed) return;
    this.#channel.postMessage(note);
  }
  #end(why) {
    for (const socket of this.#sockets.values()) socket.ended(why);
  }
  #hear(note) {
    if (note.kind === "online") {
      this.#end("the leading tab has another session");
      return this.#hooks.connect();
    }
    if (note.kind === "offline") return this.#end("the leading tab is not connected");
    if (!this.leads) return this.#sockets.get(note.tab)?.hear(note);
    switch (note.kind) {
      case "open":
        if (this.#hooks.session() === void 0) return this.#tell({ kind: "wait", tab: note.tab });
        this.#others.set(note.tab, { groups: /* @__PURE__ */ new Set() });
        return this.#tell({ kind: "opened", tab: note.tab });
      case "close":
        return this.#gone(note.tab);
      case "frame":
        if (note.to === "leader") void this.#serve(note.tab, fromBinary(ClientFrameSchema, note.data));
    }
  }
  /** Deactivates the groups that only this tab used. */
  #gone(tab) {
    const groups = [...this.#others.get(tab)?.groups ?? []];
    this.#others.delete(tab);
    this.#setAway(tab, true);
    this.#deactivate(groups);
  }
  #deactivate(groups) {
    const unused = groups.filter((group) => !this.uses(group) && !this.#hooks.uses(group));
    if (unused.length > 0) this.#hooks.session()?.deactivate(unused.map(groupIdBytes));
  }
  /** Answers a request of another tab. */
  async #serve(tab, { id, request }) {
    const session = this.#hooks.session();
    const other = this.#others.get(tab);
    if (session === void 0 || other === void 0) return this.#tell({ kind: "close", tab });
    const { groups } = other;
    try {
      switch (request.case) {
        case void 0:
          return;
        case "hello": {
          other.features = request.value.features;
          this.#setAway(tab, request.value.away);
          const { stamp } = await session.request({ case: "ping", value: { $typeName: "folkmoot.v1.Ping" } }, "pong");
          const welcome = create(WelcomeSchema, { ...session.welcome, stamp, active: [] });
          for (const field of ["changed", "edges", "own", "contacts", "me", "keys"]) delete welcome[field];
          return this.#answer(tab, id, { case: "welcome", value: welcome });
        }
        case "goodbye":
          return this.#gone(tab);
        case "deactivate": {
          const gone = request.value.groups.map(groupIdText);
          gone.forEach((group) => groups.delete(group));
          this.#deactivate(gone);
          return this.#answer(tab, id, OK);
        }
        case "setAway":
          this.#setAway(tab, request.value.away);
          return this.#answer(tab, id, OK);
        case "ping":
          if (this.#inUse.has(tab)) this.#setAway(tab, false);
          break;
        case "activate":
          for (const { group } of request.value.groups) groups.add(groupIdText(group));
      }
      const reply = await session.forward(request);
      this.#answer(tab, id, reply.case === "marked" && !other.features?.includes("mark_pauses") ? OK : reply);
    } catch (thrown) {
      const { code, name, message, temporary, retryAfterMs } = asError(thrown);
      const value = create(ErrorSchema, { code, name, message, temporary, retryAfterMs: BigInt(retryAfterMs) });
      this.#answer(tab, id, { case: "error", value });
    }
  }
  #answer(tab, id, body) {
    const data = toBinary(ServerFrameSchema, create(ServerFrameSchema, { id, body }));
    this.#tell({ kind: "frame", tab, to: "tab", data });
  }
};
var TabSocket = class {
  binaryType = "arraybuffer";
  onopen = null;
  onmessage = null;
  onclose = null;
  onerror = null;
  #id = crypto.randomUUID();
  #channel;
  #sockets;
  #silence;
  /** Calls `unanswered` if the leading tab is silent: some browsers freeze pages without an event. */
  constructor(channel, sockets, unanswered) {
    this.#silence = setTimeout(unanswered, TAB_ANSWER_MS);
    this.#channel = channel;
    this.#sockets = sockets;
    sockets.set(this.#id, this);
    channel.postMessage({ kind: "open", tab: this.#id });
  }
  hear(note) {
    clearTimeout(this.#silence);
    if (note.kind === "opened") this.onopen?.(void 0);
    if (note.kind === "close") this.ended("the leading tab ended the connection");
    if (note.kind !== "frame" || note.to !== "tab") return;
    this.onmessage?.({ data: note.data.slice().buffer });
  }
  ended(why) {
    clearTimeout(this.#silence);
    if (this.#sockets.delete(this.#id)) this.onclose?.({ code: 1006, reason: disconnected(why).message });
  }
  send(data) {
    this.#channel.postMessage({ kind: "frame", tab: this.#id, to: "leader", data });
  }
  close() {
    if (!this.#sockets.has(this.#id)) return;
    this.#channel.postMessage({ kind: "close", tab: this.#id });
    this.ended("closed");
  }
};

// src/client.ts
init_thread_marks();

// src/token.ts
init_errors();
init_limits();
async function newToken(token) {
  if (typeof token === "string") return token;
  let timer;
  const late = new Promise((_, reject) => {
    timer = setTimeout(() => reject(deadlineError()), TOKEN_DEADLINE_MS);
  });
  try {
    return await Promise.race([token(), late]);
  } catch (thrown) {
    throw new FolkmootError(LocalCode.Disconnected, "no_token", `cannot get a token: ${asError(thrown).message}`, true);
  } finally {
    clearTimeout(timer);
  }
}

// src/client.ts
var SETTLED_MS = 5e3;
var TOKEN_TRIES = 5;
var BOT_DEVICE = 0x626f74n;
var Folkmoot = class _Folkmoot extends Emitter {
  /** Resolves when the client is connected for the first time. Rejects if the server refuses this client. */
  ready;
  /** The best nodes for this client, the best one first, if it finds them by itself (`cluster`). */
  edges = [];
  /** The names of users, and the friends of this user. */
  people;
  /** Notifications for this device while the user has no session in use. */
  push;
  /** Reports to the moderators, and their notices. */
  reports = new Reports(() => this.#need());
  #options;
  #platform;
  #background;
  #random;
  #edges;
  #finder;
  #groups = /* @__PURE__ */ new Map();
  /** The open groups, the one that `group` has returned last at the end. */
  #used = /* @__PURE__ */ new Set();
  #streams = /* @__PURE__ */ new Map();
  #kept;
  #faces = new Faces((faces) => this.emit("faces", faces));
  #threadMarks;
  #deferred;
  #gate;
  /** Resolves when the groups have the unsent messages of earlier visits. */
  #storeOpened;
  /** @internal */
  addToDraft = (group, text) => this.#kept.addToDraft(group, text);
  #device;
  #owner;
  #tabs;
  #conversations;
  #session;
  /** The session whose handshake began last. */
  #opening;
  /** The carrier of the last session. */
  #Socket;
  #state = "connecting";
  #isAway = false;
  #error;
  #media;
  /** Address of the node of the current session. */
  #url;
  /** The token of the last connection. */
  #lastToken;
  #changedSince = new Uint8Array();
  #wake;
  constructor(options) {
    super();
    this.#options = options;
    this.#owner = new StoreOwner(options.store);
    this.#platform = options.platform ?? browserPlatform;
    setRandomSource(this.#platform.fillRandom.bind(this.#platform));
    this.#random = options.random ?? Math.random;
    this.#edges = new EdgeList(options.urls ?? [], options.cluster, this.#platform);
    this.#finder = new EdgeFinder(this.#edges, this.#random, (edges) => this.emit("edges", this.edges = edges));
    this.#device = options.device ?? (options.positions === void 0 ? newDevice() : BOT_DEVICE);
    this.#gate = options.encryption && new Gate({
      options,
      platform: this.#platform,
      session: () => this.#session,
      device: () => this.#device,
      leads: () => this.#tabs?.leads !== false,
      report: (error) => this.emit("error", error),
      readLists: () => (this.#kept.readAgain(), this.people.contacts.readAgain()),
      hides: (group, seq) => this.hides(group, seq),
      gotKeys: (id, readsAgain) => (this.#groups.get(id)?.gotKeys(readsAgain), this.#conversations?.gotKeys(id, readsAgain))
    });
    this.people = new People(() => this.#need(), new Contacts(options.store, this.#random), this.#faces, (group) => this.media(group));
    this.push = new Push(() => this.#need());
    this.#kept = new Own(options.store, (group, hidden) => {
      this.#conversations?.kept(group, hidden);
      this.#groups.get(group)?.kept(hidden);
      if (isSelfGroup(group)) this.#showNotices(group);
    }, (body) => this.#gate?.open(body));
    this.#threadMarks = new ThreadMarks(options.store, this.#random, (group) => {
      this.#conversations?.touch(group);
      this.#groups.get(group)?.threads.refresh();
    });
    this.#deferred = new Deferred(options.store, {
      reacted: (reaction, done2) => void this.#groups.get(reaction.group)?.showReaction(reaction, done2),
      notRecalled: (group, error) => {
        this.#groups.get(group)?.report(error);
        this.emit("notRecalled", { group, error });
      },
      random: this.#random
    });
    this.#media = new MediaKeys({
      base: () => this.#session === void 0 || this.#url === void 0 ? void 0 : mediaBase(this.#url),
      token: async (renew) => (renew ? void 0 : this.#lastToken) ?? this.#token(),
      random: this.#random
    });
    this.#background = new Background({
      flush: async () => {
        await this.#storeOpened;
        const groups = [...this.#groups.values()].map((group) => group.flush());
        await Promise.all([this.#kept.saveNow(), this.#conversations?.flush(), this.#threadMarks.flush(), this.#deferred.flush(), ...groups]);
      },
      sleep: () => {
        this.#session?.goodbye();
        this.#opening?.end(disconnected("the app is in the background"));
        options.store?.pause();
      },
      wake: () => {
        options.store?.resume();
        this.reconnectNow();
        this.#session?.check();
      }
    });
    this.ready = new Promise((resolve, reject) => {
      this.on("welcome", resolve);
      this.on("state", (state) => {
        if (state === "refused" || state === "closed") reject(this.#error ?? closedError());
      });
    });
    this.ready.catch(() => {
    });
    this.#storeOpened = this.#openStore();
  }
  /** Makes a client, which connects in the background. You can open groups and send messages at once. */
  static connect(options) {
    const client = new _Folkmoot(options);
    const stop = client.#platform.watch({
      check() {
        if (client.#mayNotConnect()) return;
        client.reconnectNow();
        client.#session?.check();
        client.#finder.look();
      },
      inFront(isInFront) {
        client.#setAway(!isInFront);
        client.#background.inFront(isInFront);
      },
      away: (isAway) => client.#setAway(isAway)
    });
    void client.#run().finally(stop);
    return client;
  }
  get state() {
    return this.#state;
  }
  /**
   * Whether the user has turned away: the page is hidden or has had no input for 3 minutes, or the app is in the background.
   * Mark nothing as read then, or the user gets no push notification about it.
   */
  get away() {
    return this.#isAway;
  }
  /** The time by the server's clock, in milliseconds since 1970. Before the first connection, by that of the device. */
  now() {
    return this.#kept.now();
  }
  /** Id of this device. */
  get device() {
    return this.#device;
  }
  /** The store that the application has passed. */
  get store() {
    return this.#options.store;
  }
  /** The last error of the connection. */
  get error() {
    return this.#error;
  }
  /** The server's greeting: cluster, region, node and user id. Undefined while disconnected. */
  get welcome() {
    return this.#session?.welcome;
  }
  /** The conversations of this user, with their last lines and unread counts. */
  get conversations() {
    if (this.#conversations === void 0) {
      const { contacts } = this.people;
      const logOf = (id) => this.#groups.get(id)?.openLog((sender) => !isDirect(id) && contacts.get(sender).blocked);
      this.#conversations = new Conversations(() => this.#session, this.#options.store, this.#kept, logOf);
      contacts.on("change", (list) => this.#conversations?.blocked(list.filter(({ blocked }) => blocked).map(({ user }) => user)));
      for (const group of this.#groups.values()) this.#conversations.outbox(group.id, group.outgoing);
    }
    return this.#conversations;
  }
  /**
   * Reads the mentions of this user, the answers to their messages and the threads that they follow: all unread ones, and
   * some others of the latest conversations. Call it again when the counts in `conversations` change.
   */
  async inbox() {
    const session = this.#need();
    const [{ readInbox: readInbox2 }] = await Promise.all([Promise.resolve().then(() => (init_inbox(), inbox_exports)), this.conversations.whenLoaded()]);
    const isEmpty = (id) => this.openingOf(id)?.hasEmptyInbox();
    return readInbox2({ session, marks: this.#threadMarks, own: this.#kept, isEmpty }, this.conversations.list);
  }
  /** The keys of this user, their devices, and who can read a conversation. Rejects without the option `encryption`. */
  async encryption() {
    if (this.#gate === void 0) throw noEncryption();
    return (await this.#gate.engine()).encryption;
  }
  /** @internal */
  openingOf(group) {
    return this.#groups.get(group)?.opening;
  }
  /** @internal Whether the user has deleted this message for themselves. */
  hides(group, seq) {
    return isHidden2(this.#kept.get(group), seq);
  }
  /**
   * Gives each new message of others, from all groups: at least once, and in the order of its group. It opens no group.
   * A message is finished when the loop asks for the next one. The client needs `positions` or a `store` to remember
   * that. The loop waits through lost connections, ends with `close`, and throws if the server refuses the client.
   */
  incoming(options = {}) {
    return this.#incoming(options);
  }
  async *#incoming(options, only) {
    const { readIncoming: readIncoming2 } = await Promise.resolve().then(() => (init_incoming(), incoming_exports));
    const host = {
      options: this.#options,
      streams: this.#streams,
      session: () => this.#session,
      stopped: () => this.#stopped(),
      isClosed: () => this.#state === "closed",
      on: (event, listener) => this.on(event, listener),
      hides: (group, seq) => this.hides(group, seq),
      report: (error) => this.emit("error", error)
    };
    yield* readIncoming2(host, options, only);
  }
  #showNotices(selfGroup) {
    this.reports.take(this.#kept.get(selfGroup).moderatorNotices ?? [], this.now());
  }
  #streamOf(group) {
    return this.#streams.get(group) ?? this.#streams.get(void 0);
  }
  /** Opens a group, whose timeline stays up to date until `closeGroup`. Beyond 1,000, it is `lost` until another one closes. */
  group(id) {
    const bytes2 = groupIdBytes(id);
    let group = this.#groups.get(id);
    if (group === void 0) {
      const { maxEntries, saveRequests = false, store } = this.#options;
      group = new Group(bytes2, {
        maxEntries,
        saveRequests,
        random: this.#random,
        store,
        own: this.#kept,
        media: this.#media,
        user: () => this.#owner.user,
        changed: () => this.#conversations?.touch(id),
        advanced: () => this.#conversations?.advance(id),
        read: (cursor) => this.#conversations?.read(id, cursor),
        set: (own) => this.#conversations?.set(id, own),
        replaced: () => this.#replaced(id),
        threadMarks: this.#threadMarks,
        deferred: this.#deferred,
        activated: (isResumed) => this.#gate?.tell((engine) => engine.activated(id, isResumed)),
        markLeft: (seq) => void this.#deferred.markRead(id, seq).catch(() => this.#conversations?.dropRead(id)),
        isAway: () => this.#isAway
      }, (options = {}) => this.#incoming(options, id));
      group.on("head", ({ seq }) => this.#streamOf(id)?.heard(id, seq));
      const { threads } = group;
      threads.on("change", (followed) => threads.loaded && this.#conversations?.threads(id, followed.values()));
      group.on("outbox", (outgoing) => this.#conversations?.outbox(id, outgoing));
      const opened2 = group;
      const rings = (entry) => beginsCall(entry) && entry.mentions.includes(opened2.me ?? "");
      group.on("entries", (entries) => entries.filter(rings).forEach(({ time }) => this.emit("called", { group: id, time })));
      for (const event of ["entries", "older"]) group.on(event, (entries) => this.#deferred.findCancelled(id, opened2.me, entries));
      this.#groups.set(id, group);
      if (this.#session !== void 0) group.attach(this.#session);
      const stopped = this.#stopped();
      if (stopped !== void 0) group.shut(stopped);
      this.emit("opened", id);
    }
    this.#used.delete(group);
    this.#used.add(group);
    return group;
  }
  /** The server has another history of a group. If an operator has restored a backup, the user's lists are older too. */
  #replaced(group) {
    this.#conversations?.replaced(group);
    this.#threadMarks.discard(group);
    this.#deferred.discard(group);
    this.#kept.readAgain();
    this.people.contacts.readAgain();
  }
  /** Closes a group, which then receives no more entries. */
  closeGroup(id) {
    const group = this.#groups.get(id);
    if (group === void 0) return;
    this.#groups.delete(id);
    this.#used.delete(group);
    this.#gate?.tell((engine) => engine.deactivated(id));
    group.shut(closedError("this group was closed"));
    this.#conversations?.outbox(id, []);
    if (this.#tabs?.uses(id) === true) return;
    void this.#session?.deactivate([groupIdBytes(id)]).then(() => {
      this.#streamOf(id)?.heard(id);
      for (const other of this.#groups.values()) if (other.takeFreePlace()) break;
    });
  }
  /** Deactivates the groups that were closed while Hello was under way. Without this, they would cause no bumps. */
  #dropClosed(session, activated) {
    const isUsed = (group) => this.#groups.has(group) || this.#tabs?.uses(group) === true;
    const closed = activated.filter((a) => a.error === void 0 && !isUsed(groupIdText(a.group)));
    if (closed.length > 0) session.deactivate(closed.map((a) => a.group));
  }
  /** Creates a group, with this user as its owner, and opens it. */
  async createGroup(wanted) {
    const session = this.#need();
    const value = create(CreateGroupSchema, { ...wanted, clientMsgId: newClientMsgId(session.stamp) });
    const made = await session.request({ case: "createGroup", value }, "groupCreated");
    return this.group(groupIdText(made.group));
  }
  /** Opens the direct group with another user, and creates it if necessary. `user` is a user id. Two users can have an `encrypted` chat beside their normal one. */
  async openDirect(user, { threadsApart = false, encrypted: encrypted2 = false } = {}) {
    const session = this.#need();
    const value = create(OpenDirectSchema, { peer: userIdBytes(user), threadsApart, encrypted: encrypted2, clientMsgId: newClientMsgId(session.stamp) });
    const made = await session.request({ case: "openDirect", value }, "groupCreated");
    return this.group(groupIdText(made.group));
  }
  /** Finds the people nearby who typed the same four digits, to enter one group with them. */
  async meet(digits, place) {
    const host = { session: () => this.#need(), random: this.#random, open: (group) => this.group(group) };
    return (await Promise.resolve().then(() => (init_meetings(), meetings_exports))).Meeting.begin(host, digits, place);
  }
  /** Joins an open group, and opens it. Existing members can call it too. */
  async joinGroup(id, nick) {
    const session = this.#need();
    await act(session, groupIdBytes(id), 3 /* JOIN */, { body: toBinary(JoinBodySchema, create(JoinBodySchema, { nick })) });
    return this.#joined(session, id);
  }
  #joined(session, id) {
    const known = this.#groups.get(id);
    if (known !== void 0 && session.alive) known.attach(session);
    return known ?? this.group(id);
  }
  /**
   * Shows a group before this user joins it. `link`: from `group.invites.link`, or an address that ends with it; or the id
   * of a group that is open, or into which somebody has invited this user. Rejects with `not_found` if the link has ended.
   */
  async preview(link2) {
    return previewGroup(this.#need(), link2, (group) => this.media(group));
  }
  /**
   * Joins a group with a link, and opens it. If its admins decide who joins, this asks them with a reason of at most 200
   * bytes, and resolves with undefined. Without a nick, this user has the same name as elsewhere.
   */
  async joinBy(link2, nick = "", reason = "") {
    const session = this.#need();
    const { group, asked } = await joinBy(session, link2, nick, reason);
    return asked ? void 0 : this.#joined(session, group);
  }
  /** Returns a ZIP archive with the user's profile, contacts, messages and files. It can take minutes. */
  async exportData() {
    return (await mediaRequest(this.#media.access, "/export", { method: "GET" })).file;
  }
  /** Reads files of a group that need not be open, such as its picture. */
  media(group) {
    return new Media(group, this.#media);
  }
  /** As `group.findMembers`, for a group that need not be open. */
  async findMembers(group, wanted = {}) {
    return findMembers(this.#need(), groupIdBytes(group), wanted);
  }
  /**
   * Asks the server to read a page, for `preview` of a post. Undefined if the page has no preview, or the server cannot or
   * may not reach it. Rejects with `forbidden` if the operator has turned previews off.
   */
  async previewLink(url) {
    return previewOf(await this.request({ case: "previewLink", value: create(PreviewLinkSchema, { url }) }, "linkPreview"));
  }
  /** Leaves a group and closes it. */
  async leaveGroup(id) {
    await act(this.#need(), groupIdBytes(id), 4 /* LEAVE */);
    this.closeGroup(id);
  }
  /** Reads all groups of this user, once. `conversations` stays up to date. */
  groups() {
    return readGroups(this);
  }
  /**
   * Finds a page of messages that this user can read, on the server and in the store. `query` has at most 1,000 characters:
   * words that must all occur, and the filters `from:NAME`, `in:NAME`, `has:media`, `has:file`, `has:link`, `has:poll`,
   * `before:2026-01-31`, `after:2026-01-31` and `mentions:me`. Without a connection, the page has only the hits of the store.
   */
  async search(query, options = {}) {
    return (await Promise.resolve().then(() => (init_search_pages(), search_pages_exports))).search(this, query, options);
  }
  /** Counts the unread messages in all groups of this user, without fetching them. */
  unreadCounts() {
    return readUnreadCounts(this);
  }
  /** One page of `groups` in the form of the protocol: ids are bytes, and numbers `bigint`. The next page begins at `next` of the answer. */
  listGroups(page = new Uint8Array(), limit = 100) {
    return this.request({ case: "listGroups", value: create(ListGroupsSchema, { page, limit }) }, "groups");
  }
  /** `unreadCounts` in the form of the protocol: ids are bytes, and numbers `bigint`. */
  unread() {
    return readUnread(this);
  }
  /** Reads the money of this user for red packets, in cents. Undefined if your application keeps the accounts. */
  async balance() {
    const { cents } = await this.request({ case: "getBalance", value: create(GetBalanceSchema) }, "balance");
    return cents === void 0 ? void 0 : Number(cents);
  }
  /** Sends any request of the protocol, once. Rejects with a FolkmootError. */
  request(request, expect) {
    if (this.#session === void 0) return Promise.reject(this.#stopped() ?? disconnected("not connected now"));
    return this.#session.request(request, expect);
  }
  #need() {
    if (this.#session === void 0) throw this.#stopped() ?? disconnected("not connected now");
    return this.#session;
  }
  /** The reason why this client will never connect again, if there is one. */
  #stopped() {
    if (this.#state === "closed") return closedError();
    return this.#state === "refused" ? this.#error : void 0;
  }
  /** Whether this client is closed, or sleeps in the background. */
  #mayNotConnect() {
    this.#background.checkTime();
    return this.#state === "closed" || this.#background.isAsleep;
  }
  #setAway(isAway) {
    if (isAway) for (const group of this.#groups.values()) group.sendMark();
    if (isAway === this.#isAway) return;
    this.#isAway = isAway;
    this.#reportAway();
    this.emit("away", isAway);
  }
  /** A session is in use if any of its tabs is. */
  #isSessionAway() {
    return this.#isAway && this.#tabs?.isInUse !== true;
  }
  #reportAway() {
    this.#session?.setAway(this.#isSessionAway());
  }
  /** Reconnects at once if the client is waiting to reconnect. In the background of a phone, it goes on waiting. */
  reconnectNow() {
    this.#wake?.();
  }
  /** Disconnects and closes all groups. The client cannot be used again. */
  close() {
    if (this.#state === "closed") return;
    this.#set("closed");
    for (const group of this.#groups.values()) group.shut(closedError());
    this.#groups.clear();
    this.#used.clear();
    this.#threadMarks.close(closedError());
    this.#deferred.close(closedError());
    this.#session?.goodbye();
    this.#session = void 0;
    this.#tabs?.close();
    this.#background.cancel();
    this.#wake?.();
  }
  async #token() {
    return this.#lastToken = await newToken(this.#options.token);
  }
  #hello(token) {
    this.#faces.known.clear();
    return helloOf(this.#options, this.#edges.follows, resumePoints(this.#groups.values(), this.#used), {
      token,
      device: this.#device,
      changedSince: this.#changedSince,
      away: this.#isSessionAway(),
      own: this.#kept.asking(),
      contacts: this.people.contacts.asking(),
      keys: this.#gate?.asksForKeys() ?? false
    });
  }
  /** Starts a session over the first carrier that works. Returns undefined if this client was closed or fell asleep meanwhile. */
  async #open(url, Sockets) {
    const token = await this.#token();
    await Promise.all([...this.#groups.values(), this.#kept, this.people.contacts].map(({ restored }) => restored));
    let failure;
    for (const Socket of Sockets) {
      if (this.#mayNotConnect()) return void 0;
      const deadline = Sockets.length === 1 ? CONNECT_DEADLINE_MS : CARRIER_DEADLINE_MS;
      const hooks = { gate: this.#gate, push: (body) => this.#push(body), opening: (session) => this.#opening = session };
      try {
        const session = await Session.open(Socket, url, () => this.#hello(token), hooks, deadline);
        if (this.#tabs?.leads === false && Socket !== this.#tabs.Socket && this.#state !== "closed") {
          session.goodbye();
          failure = disconnected("another tab leads now");
          break;
        }
        this.#Socket = Socket;
        this.#url = url;
        this.#owner.check(session);
        if (!this.#mayNotConnect()) return session;
        session.goodbye();
        return void 0;
      } catch (error) {
        const { code } = asError(error);
        if (code !== LocalCode.Disconnected && code !== Code.Deadline) throw error;
        failure ??= error;
      }
    }
    throw failure;
  }
  /** The carriers for the next attempt. Others than the first one are tried only if no node can be reached over it. */
  async #carriers(failures) {
    if (this.#tabs?.leads === false) return [this.#tabs.Socket];
    const { carriers, WebSocket } = this.#options;
    const wanted = carriers ?? (WebSocket === void 0 ? this.#platform.carriers : ["websocket"]);
    const all = await carrierSockets(wanted, async () => WebSocket ?? this.#platform.webSocket());
    const isBlocked = failures >= this.#edges.count || this.#Socket !== void 0 && this.#Socket !== all[0];
    return isBlocked ? all : all.slice(0, 1);
  }
  /** Uses a session until it ends, and replaces it when another node is nearer. Returns the last one and why it ended. */
  async #serve(session) {
    for (; ; ) {
      this.#begin(session);
      const next = await Promise.race([session.ended, this.#nearer(session)]);
      this.#session = void 0;
      this.#tabs?.offline();
      for (const group of this.#groups.values()) group.detach();
      this.people.contacts.detach();
      this.#kept.detach();
      if (next instanceof FolkmootError) return [session, next];
      session.goodbye();
      session = next;
    }
  }
  /** Resolves with a session at a nearer node if there is one. Otherwise it stays pending. */
  async #nearer(session) {
    const Socket = this.#Socket;
    while (session.alive) {
      const url = await this.#finder.nearer(session, Socket);
      const next = await this.#open(url, [Socket]).catch(() => void 0);
      if (next !== void 0 && session.alive) return next;
      next?.goodbye();
    }
    return new Promise(() => {
    });
  }
  async #run() {
    let attempt2 = 0;
    let refusals = 0;
    let failures = 0;
    await this.#storeOpened;
    while (this.#state !== "closed") {
      if (this.#mayNotConnect()) {
        await new Promise((resolve) => {
          this.#wake = resolve;
          this.#set("waiting");
        });
        attempt2 = 0;
        continue;
      }
      const { sleeps } = this.#background;
      this.#set("connecting");
      let error;
      let others;
      try {
        const session = await this.#open(this.#edges.first, await this.#carriers(failures++));
        if (session === void 0) continue;
        const since = Date.now();
        refusals = failures = 0;
        const [last, reason] = await this.#serve(session);
        [error, others] = [reason, last.others];
        if (Date.now() - since >= SETTLED_MS) attempt2 = 0;
      } catch (thrown) {
        [error, others] = [asError(thrown), this.#opening?.others ?? []];
        const tokenFault = error.code >= 200 && error.code < 300 && typeof this.#options.token === "function";
        const local = error.code < 100 && error.code !== LocalCode.Closed;
        if (!canSucceedLater(error) && !local && !(tokenFault && ++refusals < TOKEN_TRIES)) {
          if (error.name === "wrong_store" && !this.#owner.isConfirmed) {
            this.#kept.undoDrafts();
            await this.#options.store?.deleteNewMessages();
            this.#deferred.discardNew(error);
          }
          if (this.#state !== "closed") this.#refused(error);
          return;
        }
      }
      if (this.#state === "closed") return;
      if (error.code === Code.UserDisabled && failures === 0) return this.#refused(error);
      if (this.#background.sleeps !== sleeps) continue;
      this.#edges.firstFailed();
      this.#edges.recommend(others);
      this.#fail(error);
      this.#set("waiting");
      const asked = Math.min(error.retryAfterMs, 6 * BACKOFF_CAP_MS);
      await this.#sleep(asked + fullJitter(attempt2++, this.#random));
    }
  }
  /** Opens the store, and takes over the messages that were not sent before. */
  async #openStore() {
    const { store, device, visit } = this.#options;
    if (device === void 0 && store === void 0 && this.#gate) this.#device = await this.#gate.storedDevice() ?? this.#device;
    if (store === void 0) return;
    store.beginClient();
    await store.open();
    await this.#owner.restore();
    if (device === void 0) this.#device = await store.claimDevice(this.#device);
    else await store.rememberDevice(this.#device);
    if (store.channel !== void 0 && visit !== true && "BroadcastChannel" in globalThis) {
      this.#tabs = await Tabs.join(this.#gate ? `${store.channel} encrypted` : store.channel, {
        session: () => this.#session,
        uses: (group) => this.#groups.has(group),
        connect: () => this.reconnectNow(),
        useChanged: () => this.#reportAway()
      });
      if (this.#state === "closed") return this.#tabs.close();
    }
    await Promise.all([this.#adopt(), this.#threadMarks.restore(), this.#deferred.restore()]);
  }
  async #adopt() {
    for (const message of await this.#options.store?.adopt() ?? []) this.group(message.group).restore(message);
  }
  #begin(session) {
    const { welcome } = session;
    this.#session = session;
    this.#error = void 0;
    this.#reportAway();
    if (welcome.changed !== void 0) this.#changedSince = welcome.changed.changedSince;
    this.#gate?.tell((engine) => engine.attach());
    this.people.attach(session);
    this.#set("online");
    this.emit("welcome", welcome);
    const active = new Map(welcome.active.map((a) => [groupIdText(a.group), a]));
    for (const group of this.#groups.values()) group.attach(session, active.get(group.id));
    this.#dropClosed(session, welcome.active);
    this.#tabs?.online();
    this.#conversations?.refresh();
    this.people.contacts.attach(session);
    this.#kept.attach(session);
    if (welcome.user.length > 0) this.#showNotices(groupIdText(selfGroupBytes(welcome.user)));
    this.#threadMarks.attach(session);
    this.#deferred.attach(session);
    for (const id of this.#deferred.watchedGroups) {
      const group = this.group(id);
      this.#deferred.findCancelled(id, group.me, group.entries);
    }
    void this.#adopt();
  }
  #push(body) {
    if (body.case === "bumps") return body.value.bumps.forEach((value) => this.#push({ case: "bump", value }));
    this.#background.checkTime();
    this.#tabs?.push(body);
    if (this.#gate === void 0) this.#takePush(body);
    else this.#gate.push(body, () => this.#takePush(body));
  }
  #takePush(body) {
    if (body.case === "notesChanged") return this.emit("notes", body.value);
    if (body.case === "faces") return this.#faces.take(body.value.people);
    if (this.#kept.push(body) || this.people.contacts.push(body)) return;
    const bytes2 = body.value.group;
    if (!bytes2?.length) return;
    const id = groupIdText(bytes2);
    if (body.case === "accessLost" || body.case === "threadsChanged") this.#conversations?.touch(id);
    this.#streamOf(id)?.pushed(id, body);
    const group = this.#groups.get(id);
    if (group !== void 0) return group.push(body);
    if (body.case === "activated" && this.#session !== void 0) {
      this.#dropClosed(this.#session, [body.value]);
    }
    if (body.case !== "bump") return;
    this.#conversations?.touch(id);
    const { unread, mentioned } = body.value;
    this.emit("bump", { group: id, unread: Number(unread), mentioned });
  }
  /** Stops this client. What waits for the next session would wait forever, so it fails. */
  #refused(refusal) {
    const { code, name, message, temporary } = refusal;
    const isFixed = code === Code.TokenExpired && typeof this.#options.token === "string";
    const hint = "; pass a function as `token`, so that the client can get a new one";
    const error = isFixed ? new FolkmootError(code, name, message + hint, temporary) : refusal;
    this.#fail(error);
    for (const group of this.#groups.values()) group.shut(error);
    this.#threadMarks.close(error);
    this.#deferred.close(error);
    this.#set("refused");
  }
  #fail(error) {
    this.#error = error;
    this.emit("error", error);
  }
  #set(state) {
    if (this.#state === state) return;
    this.#state = state;
    if (state === "closed" || state === "refused") this.#gate?.tell((engine) => engine.close());
    this.emit("state", state);
  }
  #sleep(ms) {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, ms);
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
};

// src/essentials.ts
init_entry();
init_errors();
init_ids();
init_entry_pb();
init_group_settings();
init_moderator_notice();
init_polls();
init_posts();

// node_modules/@noble/ciphers/utils.js
function isBytes2(a) {
  return a instanceof Uint8Array || ArrayBuffer.isView(a) && a.constructor.name === "Uint8Array" && "BYTES_PER_ELEMENT" in a && a.BYTES_PER_ELEMENT === 1;
}
var atitle2 = (title) => title ? `"${title}" ` : "";
function anumber2(n, title = "") {
  if (typeof n !== "number")
    throw new TypeError(atitle2(title) + "expected number, got " + typeof n);
  if (!Number.isSafeInteger(n) || n < 0)
    throw new RangeError(atitle2(title) + "expected integer >= 0, got " + n);
  return n;
}
function abytes2(value, length, title = "") {
  if (isBytes2(value) && (length === void 0 || value.length === length))
    return value;
  if (length !== void 0)
    anumber2(length, "length");
  const bytes2 = isBytes2(value);
  const ofLen = length !== void 0 ? ` of length ${length}` : "";
  const got = bytes2 ? `length=${value.length}` : `type=${typeof value}`;
  const message = atitle2(title) + "expected Uint8Array" + ofLen + ", got " + got;
  if (!bytes2)
    throw new TypeError(message);
  throw new RangeError(message);
}
function clean2(...arrays) {
  for (let i = 0; i < arrays.length; i++) {
    arrays[i].fill(0);
  }
}
var isLE2 = /* @__PURE__ */ (() => new Uint8Array(new Uint32Array([287454020]).buffer)[0] === 68)();
function byteSwap2(word) {
  return word << 24 & 4278190080 | word << 8 & 16711680 | word >>> 8 & 65280 | word >>> 24 & 255;
}
function equalBytes(a, b) {
  a = abytes2(a);
  b = abytes2(b);
  if (a.length !== b.length)
    return false;
  let diff = 0;
  for (let i = 0; i < a.length; i++)
    diff |= a[i] ^ b[i];
  return diff === 0;
}
function _checkExtraAAD(args, withAAD, start = 0) {
  for (let i = start; i < args.length; i++) {
    if (isBytes2(args[i]))
      throw new TypeError(withAAD ? "AAD expected as a single argument" : "AAD not supported");
  }
}
function _consumeEncryption(consumed) {
  if (!consumed)
    return true;
  const error = new Error("cannot encrypt() twice with same key + nonce");
  Object.defineProperty(error, "code", { value: "ERR_CIPHER_ENCRYPT_TWICE" });
  throw error;
}
var wrapCipher = /* @__NO_SIDE_EFFECTS__ */ (params, constructor) => {
  function wrappedCipher(key, ...args) {
    abytes2(key, void 0, "key");
    if (params.nonceLength !== void 0) {
      const nonce = args[0];
      abytes2(nonce, params.varSizeNonce ? void 0 : params.nonceLength, "nonce");
      args[0] = copyBytes2(nonce);
    }
    const tagl = params.tagLength;
    const aadStart = params.nonceLength !== void 0 ? 1 : 0;
    if (!params.withAAD)
      _checkExtraAAD(args, false, aadStart);
    if (params.withAAD && args[aadStart] !== void 0)
      abytes2(args[aadStart], void 0, "AAD");
    const cipher = constructor(key, ...args);
    const checkOutput = (fnLength, output) => {
      if (output !== void 0) {
        if (fnLength !== 2)
          throw new TypeError("cipher output not supported");
        abytes2(output, void 0, "output");
      }
    };
    let consumed = false;
    const wrCipher = {
      encrypt(data, output) {
        consumed = _consumeEncryption(consumed);
        abytes2(data, void 0, "data");
        checkOutput(cipher.encrypt.length, output);
        return cipher.encrypt(data, output);
      },
      decrypt(data, output) {
        abytes2(data, void 0, "data");
        if (tagl && data.length < tagl)
          throw new Error('"ciphertext" expected length >= tagLength=' + tagl);
        checkOutput(cipher.decrypt.length, output);
        return cipher.decrypt(data, output);
      }
    };
    return wrCipher;
  }
  Object.assign(wrappedCipher, params);
  return wrappedCipher;
};
function copyBytes2(bytes2) {
  abytes2(bytes2);
  const res = new Uint8Array(bytes2.length);
  res.set(bytes2);
  return res;
}

// node_modules/@noble/ciphers/_polyval.js
var BLOCK_SIZE = 16;
var BIG_THRESHOLD = 512;
var R8 = /* @__PURE__ */ (() => {
  const t = new Int32Array(256);
  for (let i = 0; i < 256; i++) {
    let r = 0;
    for (let b = 0; b < 8; b++)
      if (i & 1 << b)
        r ^= 3774873600 >>> 7 - b;
    t[i] = r;
  }
  return t;
})();
var W0 = /* @__PURE__ */ new Int32Array(1024);
var W1 = /* @__PURE__ */ new Int32Array(1024);
var W2 = /* @__PURE__ */ new Int32Array(1024);
var W3 = /* @__PURE__ */ new Int32Array(1024);
var ST = /* @__PURE__ */ new Int32Array(4);
var PAD = /* @__PURE__ */ new Uint8Array(BLOCK_SIZE);
var be32 = (b, i) => b[i] << 24 | b[i + 1] << 16 | b[i + 2] << 8 | b[i + 3];
var rbe32 = (b, i) => b[i + 3] << 24 | b[i + 2] << 16 | b[i + 1] << 8 | b[i];
var putBE32 = (o, off, v) => {
  o[off] = v >>> 24;
  o[off + 1] = v >>> 16;
  o[off + 2] = v >>> 8;
  o[off + 3] = v;
};
function fillTables(w0, w1, w2, w3, tables, bits, h0, h1, h2, h3) {
  const n = 1 << bits;
  for (let t = 0; t < tables; t++) {
    const off = t * n;
    w0[off] = 0;
    w1[off] = 0;
    w2[off] = 0;
    w3[off] = 0;
    for (let bit = n >>> 1; bit >= 1; bit >>>= 1) {
      const idx = off + bit;
      w0[idx] = h0;
      w1[idx] = h1;
      w2[idx] = h2;
      w3[idx] = h3;
      const m = -(h3 & 1);
      h3 = h3 >>> 1 | h2 << 31;
      h2 = h2 >>> 1 | h1 << 31;
      h1 = h1 >>> 1 | h0 << 31;
      h0 = h0 >>> 1 ^ 3774873600 & m;
    }
    for (let i = 2; i < n; i <<= 1) {
      const bi = off + i;
      const b0 = w0[bi];
      const b1 = w1[bi];
      const b2 = w2[bi];
      const b3 = w3[bi];
      for (let j = 1; j < i; j++) {
        const ji = off + j;
        const di = bi + j;
        w0[di] = b0 ^ w0[ji];
        w1[di] = b1 ^ w1[ji];
        w2[di] = b2 ^ w2[ji];
        w3[di] = b3 ^ w3[ji];
      }
    }
  }
}
function mulBlock(w0, w1, w2, w3, big, s0, s1, s2, s3) {
  let z0 = 0;
  let z1 = 0;
  let z2 = 0;
  let z3 = 0;
  for (let wi = 3; wi >= 0; wi--) {
    let w = wi === 3 ? s3 : wi === 2 ? s2 : wi === 1 ? s1 : s0;
    if (big) {
      if (wi < 3) {
        const a = z3;
        z3 = z2;
        z2 = z1;
        z1 = z0 ^ a << 31 ^ a << 30 ^ a << 25;
        z0 = a ^ a >>> 1 ^ a >>> 2 ^ a >>> 7;
      }
      const i0 = w >>> 24;
      const i1 = (w >>> 16 & 255) + 256;
      const i2 = (w >>> 8 & 255) + 512;
      const i3 = (w & 255) + 768;
      z0 ^= w0[i0] ^ w0[i1] ^ w0[i2] ^ w0[i3];
      z1 ^= w1[i0] ^ w1[i1] ^ w1[i2] ^ w1[i3];
      z2 ^= w2[i0] ^ w2[i1] ^ w2[i2] ^ w2[i3];
      z3 ^= w3[i0] ^ w3[i1] ^ w3[i2] ^ w3[i3];
    } else {
      for (let k = 0; k < 4; k++) {
        const r = R8[z3 & 255];
        z3 = z3 >>> 8 | z2 << 24;
        z2 = z2 >>> 8 | z1 << 24;
        z1 = z1 >>> 8 | z0 << 24;
        z0 = z0 >>> 8 ^ r;
        const hi = w >>> 4 & 15;
        const lo = (w & 15) + 16;
        z0 ^= w0[hi] ^ w0[lo];
        z1 ^= w1[hi] ^ w1[lo];
        z2 ^= w2[hi] ^ w2[lo];
        z3 ^= w3[hi] ^ w3[lo];
        w >>>= 8;
      }
    }
  }
  ST[0] = z0;
  ST[1] = z1;
  ST[2] = z2;
  ST[3] = z3;
}
function qm8ScratchBlocks(data, fullBytes, rev) {
  let s0 = ST[0], s1 = ST[1], s2 = ST[2], s3 = ST[3];
  if (!rev) {
    for (let p = 0; p < fullBytes; p += 16) {
      let i0 = s3 >>> 24 ^ data[p + 12], i1 = ((s3 >>> 16 ^ data[p + 13]) & 255) + 256;
      let i2 = ((s3 >>> 8 ^ data[p + 14]) & 255) + 512, i3 = ((s3 ^ data[p + 15]) & 255) + 768;
      let z0 = W0[i0] ^ W0[i1] ^ W0[i2] ^ W0[i3], z1 = W1[i0] ^ W1[i1] ^ W1[i2] ^ W1[i3];
      let z2 = W2[i0] ^ W2[i1] ^ W2[i2] ^ W2[i3], z3 = W3[i0] ^ W3[i1] ^ W3[i2] ^ W3[i3];
      let a = z3;
      z3 = z2;
      z2 = z1;
      z1 = z0 ^ a << 31 ^ a << 30 ^ a << 25;
      z0 = a ^ a >>> 1 ^ a >>> 2 ^ a >>> 7;
      i0 = s2 >>> 24 ^ data[p + 8];
      i1 = ((s2 >>> 16 ^ data[p + 9]) & 255) + 256;
      i2 = ((s2 >>> 8 ^ data[p + 10]) & 255) + 512;
      i3 = ((s2 ^ data[p + 11]) & 255) + 768;
      z0 ^= W0[i0] ^ W0[i1] ^ W0[i2] ^ W0[i3];
      z1 ^= W1[i0] ^ W1[i1] ^ W1[i2] ^ W1[i3];
      z2 ^= W2[i0] ^ W2[i1] ^ W2[i2] ^ W2[i3];
      z3 ^= W3[i0] ^ W3[i1] ^ W3[i2] ^ W3[i3];
      a = z3;
      z3 = z2;
      z2 = z1;
      z1 = z0 ^ a << 31 ^ a << 30 ^ a << 25;
      z0 = a ^ a >>> 1 ^ a >>> 2 ^ a >>> 7;
      i0 = s1 >>> 24 ^ data[p + 4];
      i1 = ((s1 >>> 16 ^ data[p + 5]) & 255) + 256;
      i2 = ((s1 >>> 8 ^ data[p + 6]) & 255) + 512;
      i3 = ((s1 ^ data[p + 7]) & 255) + 768;
      z0 ^= W0[i0] ^ W0[i1] ^ W0[i2] ^ W0[i3];
      z1 ^= W1[i0] ^ W1[i1] ^ W1[i2] ^ W1[i3];
      z2 ^= W2[i0] ^ W2[i1] ^ W2[i2] ^ W2[i3];
      z3 ^= W3[i0] ^ W3[i1] ^ W3[i2] ^ W3[i3];
      a = z3;
      z3 = z2;
      z2 = z1;
      z1 = z0 ^ a << 31 ^ a << 30 ^ a << 25;
      z0 = a ^ a >>> 1 ^ a >>> 2 ^ a >>> 7;
      i0 = s0 >>> 24 ^ data[p];
      i1 = ((s0 >>> 16 ^ data[p + 1]) & 255) + 256;
      i2 = ((s0 >>> 8 ^ data[p + 2]) & 255) + 512;
      i3 = ((s0 ^ data[p + 3]) & 255) + 768;
      s0 = z0 ^ W0[i0] ^ W0[i1] ^ W0[i2] ^ W0[i3];
      s1 = z1 ^ W1[i0] ^ W1[i1] ^ W1[i2] ^ W1[i3];
      s2 = z2 ^ W2[i0] ^ W2[i1] ^ W2[i2] ^ W2[i3];
      s3 = z3 ^ W3[i0] ^ W3[i1] ^ W3[i2] ^ W3[i3];
    }
  } else {
    for (let p = 0; p < fullBytes; p += 16) {
      let i0 = s3 >>> 24 ^ data[p + 3], i1 = ((s3 >>> 16 ^ data[p + 2]) & 255) + 256;
      let i2 = ((s3 >>> 8 ^ data[p + 1]) & 255) + 512, i3 = ((s3 ^ data[p]) & 255) + 768;
      let z0 = W0[i0] ^ W0[i1] ^ W0[i2] ^ W0[i3], z1 = W1[i0] ^ W1[i1] ^ W1[i2] ^ W1[i3];
      let z2 = W2[i0] ^ W2[i1] ^ W2[i2] ^ W2[i3], z3 = W3[i0] ^ W3[i1] ^ W3[i2] ^ W3[i3];
      let a = z3;
      z3 = z2;
      z2 = z1;
      z1 = z0 ^ a << 31 ^ a << 30 ^ a << 25;
      z0 = a ^ a >>> 1 ^ a >>> 2 ^ a >>> 7;
      i0 = s2 >>> 24 ^ data[p + 7];
      i1 = ((s2 >>> 16 ^ data[p + 6]) & 255) + 256;
      i2 = ((s2 >>> 8 ^ data[p + 5]) & 255) + 512;
      i3 = ((s2 ^ data[p + 4]) & 255) + 768;
      z0 ^= W0[i0] ^ W0[i1] ^ W0[i2] ^ W0[i3];
      z1 ^= W1[i0] ^ W1[i1] ^ W1[i2] ^ W1[i3];
      z2 ^= W2[i0] ^ W2[i1] ^ W2[i2] ^ W2[i3];
      z3 ^= W3[i0] ^ W3[i1] ^ W3[i2] ^ W3[i3];
      a = z3;
      z3 = z2;
      z2 = z1;
      z1 = z0 ^ a << 31 ^ a << 30 ^ a << 25;
      z0 = a ^ a >>> 1 ^ a >>> 2 ^ a >>> 7;
      i0 = s1 >>> 24 ^ data[p + 11];
      i1 = ((s1 >>> 16 ^ data[p + 10]) & 255) + 256;
      i2 = ((s1 >>> 8 ^ data[p + 9]) & 255) + 512;
      i3 = ((s1 ^ data[p + 8]) & 255) + 768;
      z0 ^= W0[i0] ^ W0[i1] ^ W0[i2] ^ W0[i3];
      z1 ^= W1[i0] ^ W1[i1] ^ W1[i2] ^ W1[i3];
      z2 ^= W2[i0] ^ W2[i1] ^ W2[i2] ^ W2[i3];
      z3 ^= W3[i0] ^ W3[i1] ^ W3[i2] ^ W3[i3];
      a = z3;
      z3 = z2;
      z2 = z1;
      z1 = z0 ^ a << 31 ^ a << 30 ^ a << 25;
      z0 = a ^ a >>> 1 ^ a >>> 2 ^ a >>> 7;
      i0 = s0 >>> 24 ^ data[p + 15];
      i1 = ((s0 >>> 16 ^ data[p + 14]) & 255) + 256;
      i2 = ((s0 >>> 8 ^ data[p + 13]) & 255) + 512;
      i3 = ((s0 ^ data[p + 12]) & 255) + 768;
      s0 = z0 ^ W0[i0] ^ W0[i1] ^ W0[i2] ^ W0[i3];
      s1 = z1 ^ W1[i0] ^ W1[i1] ^ W1[i2] ^ W1[i3];
      s2 = z2 ^ W2[i0] ^ W2[i1] ^ W2[i2] ^ W2[i3];
      s3 = z3 ^ W3[i0] ^ W3[i1] ^ W3[i2] ^ W3[i3];
    }
  }
  ST[0] = s0;
  ST[1] = s1;
  ST[2] = s2;
  ST[3] = s3;
}
function _ghashScratchInit(h0, h1, h2, h3, totalLen) {
  ST[0] = 0;
  ST[1] = 0;
  ST[2] = 0;
  ST[3] = 0;
  const big = totalLen > BIG_THRESHOLD;
  fillTables(W0, W1, W2, W3, big ? 4 : 2, big ? 8 : 4, h0, h1, h2, h3);
  return big ? 1024 : 32;
}
function _ghashScratchReset() {
  ST[0] = 0;
  ST[1] = 0;
  ST[2] = 0;
  ST[3] = 0;
}
function _ghashScratchUpdate(wipeLen, data, rev) {
  const len = data.length;
  const full = len - len % BLOCK_SIZE;
  if (full > 0) {
    if (wipeLen === 1024) {
      qm8ScratchBlocks(data, full, rev);
    } else {
      for (let p = 0; p < full; p += BLOCK_SIZE) {
        if (!rev) {
          mulBlock(W0, W1, W2, W3, false, ST[0] ^ be32(data, p), ST[1] ^ be32(data, p + 4), ST[2] ^ be32(data, p + 8), ST[3] ^ be32(data, p + 12));
        } else {
          mulBlock(W0, W1, W2, W3, false, ST[0] ^ rbe32(data, p + 12), ST[1] ^ rbe32(data, p + 8), ST[2] ^ rbe32(data, p + 4), ST[3] ^ rbe32(data, p));
        }
      }
    }
  }
  if (full < len) {
    PAD.fill(0);
    PAD.set(data.subarray(full));
    try {
      if (wipeLen === 1024)
        qm8ScratchBlocks(PAD, BLOCK_SIZE, rev);
      else if (!rev)
        mulBlock(W0, W1, W2, W3, false, ST[0] ^ be32(PAD, 0), ST[1] ^ be32(PAD, 4), ST[2] ^ be32(PAD, 8), ST[3] ^ be32(PAD, 12));
      else
        mulBlock(W0, W1, W2, W3, false, ST[0] ^ rbe32(PAD, 12), ST[1] ^ rbe32(PAD, 8), ST[2] ^ rbe32(PAD, 4), ST[3] ^ rbe32(PAD, 0));
    } finally {
      PAD.fill(0);
    }
  }
}
function _ghashScratchWord(wipeLen, w0, w1, w2, w3) {
  mulBlock(W0, W1, W2, W3, wipeLen === 1024, ST[0] ^ w0, ST[1] ^ w1, ST[2] ^ w2, ST[3] ^ w3);
}
function _ghashScratchState() {
  return ST;
}
function _ghashScratchDigest(out, off, m0, m1, m2, m3, rev) {
  putBE32(out, off, ST[0] ^ m0);
  putBE32(out, off + 4, ST[1] ^ m1);
  putBE32(out, off + 8, ST[2] ^ m2);
  putBE32(out, off + 12, ST[3] ^ m3);
  if (rev)
    out.subarray(off, off + BLOCK_SIZE).reverse();
}
function _ghashScratchWipe(wipeLen) {
  ST.fill(0);
  PAD.fill(0);
  W0.fill(0, 0, wipeLen);
  W1.fill(0, 0, wipeLen);
  W2.fill(0, 0, wipeLen);
  W3.fill(0, 0, wipeLen);
}

// node_modules/@noble/ciphers/aes.js
var BLOCK_SIZE2 = 16;
var POLY = 283;
function validateKeyLength(key) {
  if (![16, 24, 32].includes(key.length))
    throw new Error('"aes key" expected Uint8Array of length 16/24/32, got length=' + key.length);
}
function mul2(n) {
  return n << 1 ^ POLY & -(n >> 7);
}
function mul(a, b) {
  let res = 0;
  for (; b > 0; b >>= 1) {
    res ^= a & -(b & 1);
    a = mul2(a);
  }
  return res;
}
var sbox = /* @__PURE__ */ (() => {
  const t = new Uint8Array(256);
  for (let i = 0, x = 1; i < 256; i++, x ^= mul2(x))
    t[i] = x;
  const box = new Uint8Array(256);
  box[0] = 99;
  for (let i = 0; i < 255; i++) {
    let x = t[255 - i];
    x |= x << 8;
    box[t[i]] = (x ^ x >> 4 ^ x >> 5 ^ x >> 6 ^ x >> 7 ^ 99) & 255;
  }
  clean2(t);
  return box;
})();
var rotr32_8 = (n) => n << 24 | n >>> 8;
var rotl32_8 = (n) => n << 8 | n >>> 24;
var genEncT = (shift) => {
  const t = new Int32Array(256);
  for (let i = 0; i < 256; i++) {
    const s = sbox[i];
    let v = mul(s, 3) << 24 | s << 16 | s << 8 | mul(s, 2);
    for (let k = 0; k < shift; k++)
      v = rotl32_8(v);
    t[i] = v;
  }
  return t;
};
var TE0 = /* @__PURE__ */ genEncT(0);
var TE1 = /* @__PURE__ */ genEncT(1);
var TE2 = /* @__PURE__ */ genEncT(2);
var TE3 = /* @__PURE__ */ genEncT(3);
var xPowers = /* @__PURE__ */ (() => {
  const p = new Uint8Array(16);
  for (let i = 0, x = 1; i < 16; i++, x = mul2(x))
    p[i] = x;
  return p;
})();
var XK = /* @__PURE__ */ new Int32Array(60);
var BLK = /* @__PURE__ */ new Int32Array(4);
var IO_CHUNK = /* @__PURE__ */ new Int32Array(1024);
var CTR_TAIL = /* @__PURE__ */ new Uint8Array(BLOCK_SIZE2);
var AEAD_TAG = /* @__PURE__ */ new Uint8Array(BLOCK_SIZE2);
var le32 = (b, i) => b[i] | b[i + 1] << 8 | b[i + 2] << 16 | b[i + 3] << 24;
var putLE32 = (o, i, v) => {
  o[i] = v;
  o[i + 1] = v >>> 8;
  o[i + 2] = v >>> 16;
  o[i + 3] = v >>> 24;
};
var subWord = (w) => sbox[w & 255] | sbox[w >>> 8 & 255] << 8 | sbox[w >>> 16 & 255] << 16 | sbox[w >>> 24] << 24;
function expandKeyInto(key, out) {
  abytes2(key, void 0, "aes key");
  validateKeyLength(key);
  const len = key.length;
  const nk = len >>> 2;
  const totalWords = len + 28;
  for (let i = 0, p = 0; i < nk; i++, p += 4)
    out[i] = le32(key, p);
  for (let i = nk; i < totalWords; i++) {
    let t = out[i - 1];
    if (i % nk === 0)
      t = subWord(rotr32_8(t)) ^ xPowers[i / nk - 1];
    else if (nk > 6 && (i & 7) === 4)
      t = subWord(t);
    out[i] = out[i - nk] ^ t;
  }
  return totalWords;
}
function aesEncBlockXK(s0, s1, s2, s3, totalWords) {
  const rkEnd = totalWords - 4;
  s0 ^= XK[0];
  s1 ^= XK[1];
  s2 ^= XK[2];
  s3 ^= XK[3];
  let t0 = 0, t1 = 0, t2 = 0, t3 = 0;
  for (let k = 4; k < rkEnd - 4; k += 8) {
    t0 = TE0[s0 & 255] ^ TE1[s1 >>> 8 & 255] ^ TE2[s2 >>> 16 & 255] ^ TE3[s3 >>> 24] ^ XK[k];
    t1 = TE0[s1 & 255] ^ TE1[s2 >>> 8 & 255] ^ TE2[s3 >>> 16 & 255] ^ TE3[s0 >>> 24] ^ XK[k + 1];
    t2 = TE0[s2 & 255] ^ TE1[s3 >>> 8 & 255] ^ TE2[s0 >>> 16 & 255] ^ TE3[s1 >>> 24] ^ XK[k + 2];
    t3 = TE0[s3 & 255] ^ TE1[s0 >>> 8 & 255] ^ TE2[s1 >>> 16 & 255] ^ TE3[s2 >>> 24] ^ XK[k + 3];
    s0 = TE0[t0 & 255] ^ TE1[t1 >>> 8 & 255] ^ TE2[t2 >>> 16 & 255] ^ TE3[t3 >>> 24] ^ XK[k + 4];
    s1 = TE0[t1 & 255] ^ TE1[t2 >>> 8 & 255] ^ TE2[t3 >>> 16 & 255] ^ TE3[t0 >>> 24] ^ XK[k + 5];
    s2 = TE0[t2 & 255] ^ TE1[t3 >>> 8 & 255] ^ TE2[t0 >>> 16 & 255] ^ TE3[t1 >>> 24] ^ XK[k + 6];
    s3 = TE0[t3 & 255] ^ TE1[t0 >>> 8 & 255] ^ TE2[t1 >>> 16 & 255] ^ TE3[t2 >>> 24] ^ XK[k + 7];
  }
  t0 = TE0[s0 & 255] ^ TE1[s1 >>> 8 & 255] ^ TE2[s2 >>> 16 & 255] ^ TE3[s3 >>> 24] ^ XK[rkEnd - 4];
  t1 = TE0[s1 & 255] ^ TE1[s2 >>> 8 & 255] ^ TE2[s3 >>> 16 & 255] ^ TE3[s0 >>> 24] ^ XK[rkEnd - 3];
  t2 = TE0[s2 & 255] ^ TE1[s3 >>> 8 & 255] ^ TE2[s0 >>> 16 & 255] ^ TE3[s1 >>> 24] ^ XK[rkEnd - 2];
  t3 = TE0[s3 & 255] ^ TE1[s0 >>> 8 & 255] ^ TE2[s1 >>> 16 & 255] ^ TE3[s2 >>> 24] ^ XK[rkEnd - 1];
  BLK[0] = (sbox[t0 & 255] | sbox[t1 >>> 8 & 255] << 8 | sbox[t2 >>> 16 & 255] << 16 | sbox[t3 >>> 24] << 24) ^ XK[rkEnd];
  BLK[1] = (sbox[t1 & 255] | sbox[t2 >>> 8 & 255] << 8 | sbox[t3 >>> 16 & 255] << 16 | sbox[t0 >>> 24] << 24) ^ XK[rkEnd + 1];
  BLK[2] = (sbox[t2 & 255] | sbox[t3 >>> 8 & 255] << 8 | sbox[t0 >>> 16 & 255] << 16 | sbox[t1 >>> 24] << 24) ^ XK[rkEnd + 2];
  BLK[3] = (sbox[t3 & 255] | sbox[t0 >>> 8 & 255] << 8 | sbox[t1 >>> 16 & 255] << 16 | sbox[t2 >>> 24] << 24) ^ XK[rkEnd + 3];
}
function ctrChunkR12Univ(r1_t0_base, u0_base, u1_base, u2_base, u3_base, lo, kb, isCtrLE, src32, dst32, p, end2, o) {
  const m0 = XK[o], m1 = XK[o + 1], m2 = XK[o + 2], m3 = XK[o + 3];
  const m4 = XK[o + 4], m5 = XK[o + 5], m6 = XK[o + 6], m7 = XK[o + 7];
  const m8 = XK[o + 8], m9 = XK[o + 9], m10 = XK[o + 10], m11 = XK[o + 11];
  const m12 = XK[o + 12], m13 = XK[o + 13], m14 = XK[o + 14], m15 = XK[o + 15];
  const m16 = XK[o + 16], m17 = XK[o + 17], m18 = XK[o + 18], m19 = XK[o + 19];
  const m20 = XK[o + 20], m21 = XK[o + 21], m22 = XK[o + 22], m23 = XK[o + 23];
  const m24 = XK[o + 24], m25 = XK[o + 25], m26 = XK[o + 26], m27 = XK[o + 27];
  const m28 = XK[o + 28], m29 = XK[o + 29], m30 = XK[o + 30], m31 = XK[o + 31];
  const k12 = XK[12], k13 = XK[13], k14 = XK[14], k15 = XK[15];
  const k16 = XK[16], k17 = XK[17], k18 = XK[18], k19 = XK[19];
  const k20 = XK[20], k21 = XK[21], k22 = XK[22], k23 = XK[23];
  const k24 = XK[24], k25 = XK[25], k26 = XK[26], k27 = XK[27];
  for (; p < end2; p += 4, lo++) {
    const rt0 = r1_t0_base ^ (isCtrLE ? TE0[lo ^ kb] : TE3[lo ^ kb]);
    let s0 = u0_base ^ TE0[rt0 & 255];
    let s1 = u1_base ^ TE3[rt0 >>> 24];
    let s2 = u2_base ^ TE2[rt0 >>> 16 & 255];
    let s3 = u3_base ^ TE1[rt0 >>> 8 & 255];
    let t0 = 0, t1 = 0, t2 = 0, t3 = 0;
    if (o > 12) {
      t0 = TE0[s0 & 255] ^ TE1[s1 >>> 8 & 255] ^ TE2[s2 >>> 16 & 255] ^ TE3[s3 >>> 24] ^ k12;
      t1 = TE0[s1 & 255] ^ TE1[s2 >>> 8 & 255] ^ TE2[s3 >>> 16 & 255] ^ TE3[s0 >>> 24] ^ k13;
      t2 = TE0[s2 & 255] ^ TE1[s3 >>> 8 & 255] ^ TE2[s0 >>> 16 & 255] ^ TE3[s1 >>> 24] ^ k14;
      t3 = TE0[s3 & 255] ^ TE1[s0 >>> 8 & 255] ^ TE2[s1 >>> 16 & 255] ^ TE3[s2 >>> 24] ^ k15;
      s0 = TE0[t0 & 255] ^ TE1[t1 >>> 8 & 255] ^ TE2[t2 >>> 16 & 255] ^ TE3[t3 >>> 24] ^ k16;
      s1 = TE0[t1 & 255] ^ TE1[t2 >>> 8 & 255] ^ TE2[t3 >>> 16 & 255] ^ TE3[t0 >>> 24] ^ k17;
      s2 = TE0[t2 & 255] ^ TE1[t3 >>> 8 & 255] ^ TE2[t0 >>> 16 & 255] ^ TE3[t1 >>> 24] ^ k18;
      s3 = TE0[t3 & 255] ^ TE1[t0 >>> 8 & 255] ^ TE2[t1 >>> 16 & 255] ^ TE3[t2 >>> 24] ^ k19;
      if (o > 20) {
        t0 = TE0[s0 & 255] ^ TE1[s1 >>> 8 & 255] ^ TE2[s2 >>> 16 & 255] ^ TE3[s3 >>> 24] ^ k20;
        t1 = TE0[s1 & 255] ^ TE1[s2 >>> 8 & 255] ^ TE2[s3 >>> 16 & 255] ^ TE3[s0 >>> 24] ^ k21;
        t2 = TE0[s2 & 255] ^ TE1[s3 >>> 8 & 255] ^ TE2[s0 >>> 16 & 255] ^ TE3[s1 >>> 24] ^ k22;
        t3 = TE0[s3 & 255] ^ TE1[s0 >>> 8 & 255] ^ TE2[s1 >>> 16 & 255] ^ TE3[s2 >>> 24] ^ k23;
        s0 = TE0[t0 & 255] ^ TE1[t1 >>> 8 & 255] ^ TE2[t2 >>> 16 & 255] ^ TE3[t3 >>> 24] ^ k24;
        s1 = TE0[t1 & 255] ^ TE1[t2 >>> 8 & 255] ^ TE2[t3 >>> 16 & 255] ^ TE3[t0 >>> 24] ^ k25;
        s2 = TE0[t2 & 255] ^ TE1[t3 >>> 8 & 255] ^ TE2[t0 >>> 16 & 255] ^ TE3[t1 >>> 24] ^ k26;
        s3 = TE0[t3 & 255] ^ TE1[t0 >>> 8 & 255] ^ TE2[t1 >>> 16 & 255] ^ TE3[t2 >>> 24] ^ k27;
      }
    }
    t0 = TE0[s0 & 255] ^ TE1[s1 >>> 8 & 255] ^ TE2[s2 >>> 16 & 255] ^ TE3[s3 >>> 24] ^ m0;
    t1 = TE0[s1 & 255] ^ TE1[s2 >>> 8 & 255] ^ TE2[s3 >>> 16 & 255] ^ TE3[s0 >>> 24] ^ m1;
    t2 = TE0[s2 & 255] ^ TE1[s3 >>> 8 & 255] ^ TE2[s0 >>> 16 & 255] ^ TE3[s1 >>> 24] ^ m2;
    t3 = TE0[s3 & 255] ^ TE1[s0 >>> 8 & 255] ^ TE2[s1 >>> 16 & 255] ^ TE3[s2 >>> 24] ^ m3;
    s0 = TE0[t0 & 255] ^ TE1[t1 >>> 8 & 255] ^ TE2[t2 >>> 16 & 255] ^ TE3[t3 >>> 24] ^ m4;
    s1 = TE0[t1 & 255] ^ TE1[t2 >>> 8 & 255] ^ TE2[t3 >>> 16 & 255] ^ TE3[t0 >>> 24] ^ m5;
    s2 = TE0[t2 & 255] ^ TE1[t3 >>> 8 & 255] ^ TE2[t0 >>> 16 & 255] ^ TE3[t1 >>> 24] ^ m6;
    s3 = TE0[t3 & 255] ^ TE1[t0 >>> 8 & 255] ^ TE2[t1 >>> 16 & 255] ^ TE3[t2 >>> 24] ^ m7;
    t0 = TE0[s0 & 255] ^ TE1[s1 >>> 8 & 255] ^ TE2[s2 >>> 16 & 255] ^ TE3[s3 >>> 24] ^ m8;
    t1 = TE0[s1 & 255] ^ TE1[s2 >>> 8 & 255] ^ TE2[s3 >>> 16 & 255] ^ TE3[s0 >>> 24] ^ m9;
    t2 = TE0[s2 & 255] ^ TE1[s3 >>> 8 & 255] ^ TE2[s0 >>> 16 & 255] ^ TE3[s1 >>> 24] ^ m10;
    t3 = TE0[s3 & 255] ^ TE1[s0 >>> 8 & 255] ^ TE2[s1 >>> 16 & 255] ^ TE3[s2 >>> 24] ^ m11;
    s0 = TE0[t0 & 255] ^ TE1[t1 >>> 8 & 255] ^ TE2[t2 >>> 16 & 255] ^ TE3[t3 >>> 24] ^ m12;
    s1 = TE0[t1 & 255] ^ TE1[t2 >>> 8 & 255] ^ TE2[t3 >>> 16 & 255] ^ TE3[t0 >>> 24] ^ m13;
    s2 = TE0[t2 & 255] ^ TE1[t3 >>> 8 & 255] ^ TE2[t0 >>> 16 & 255] ^ TE3[t1 >>> 24] ^ m14;
    s3 = TE0[t3 & 255] ^ TE1[t0 >>> 8 & 255] ^ TE2[t1 >>> 16 & 255] ^ TE3[t2 >>> 24] ^ m15;
    t0 = TE0[s0 & 255] ^ TE1[s1 >>> 8 & 255] ^ TE2[s2 >>> 16 & 255] ^ TE3[s3 >>> 24] ^ m16;
    t1 = TE0[s1 & 255] ^ TE1[s2 >>> 8 & 255] ^ TE2[s3 >>> 16 & 255] ^ TE3[s0 >>> 24] ^ m17;
    t2 = TE0[s2 & 255] ^ TE1[s3 >>> 8 & 255] ^ TE2[s0 >>> 16 & 255] ^ TE3[s1 >>> 24] ^ m18;
    t3 = TE0[s3 & 255] ^ TE1[s0 >>> 8 & 255] ^ TE2[s1 >>> 16 & 255] ^ TE3[s2 >>> 24] ^ m19;
    s0 = TE0[t0 & 255] ^ TE1[t1 >>> 8 & 255] ^ TE2[t2 >>> 16 & 255] ^ TE3[t3 >>> 24] ^ m20;
    s1 = TE0[t1 & 255] ^ TE1[t2 >>> 8 & 255] ^ TE2[t3 >>> 16 & 255] ^ TE3[t0 >>> 24] ^ m21;
    s2 = TE0[t2 & 255] ^ TE1[t3 >>> 8 & 255] ^ TE2[t0 >>> 16 & 255] ^ TE3[t1 >>> 24] ^ m22;
    s3 = TE0[t3 & 255] ^ TE1[t0 >>> 8 & 255] ^ TE2[t1 >>> 16 & 255] ^ TE3[t2 >>> 24] ^ m23;
    t0 = TE0[s0 & 255] ^ TE1[s1 >>> 8 & 255] ^ TE2[s2 >>> 16 & 255] ^ TE3[s3 >>> 24] ^ m24;
    t1 = TE0[s1 & 255] ^ TE1[s2 >>> 8 & 255] ^ TE2[s3 >>> 16 & 255] ^ TE3[s0 >>> 24] ^ m25;
    t2 = TE0[s2 & 255] ^ TE1[s3 >>> 8 & 255] ^ TE2[s0 >>> 16 & 255] ^ TE3[s1 >>> 24] ^ m26;
    t3 = TE0[s3 & 255] ^ TE1[s0 >>> 8 & 255] ^ TE2[s1 >>> 16 & 255] ^ TE3[s2 >>> 24] ^ m27;
    dst32[p] = src32[p] ^ (sbox[t0 & 255] | sbox[t1 >>> 8 & 255] << 8 | sbox[t2 >>> 16 & 255] << 16 | sbox[t3 >>> 24] << 24) ^ m28;
    dst32[p + 1] = src32[p + 1] ^ (sbox[t1 & 255] | sbox[t2 >>> 8 & 255] << 8 | sbox[t3 >>> 16 & 255] << 16 | sbox[t0 >>> 24] << 24) ^ m29;
    dst32[p + 2] = src32[p + 2] ^ (sbox[t2 & 255] | sbox[t3 >>> 8 & 255] << 8 | sbox[t0 >>> 16 & 255] << 16 | sbox[t1 >>> 24] << 24) ^ m30;
    dst32[p + 3] = src32[p + 3] ^ (sbox[t3 & 255] | sbox[t0 >>> 8 & 255] << 8 | sbox[t1 >>> 16 & 255] << 16 | sbox[t2 >>> 24] << 24) ^ m31;
  }
}
function ctrWordsXK(totalWords, isCtrLE, isCtr32, c0, c1, c2, c3, src32, dst32, n32) {
  let ctrNum = (isCtrLE ? c0 : byteSwap2(c3)) >>> 0;
  if (n32 <= 8) {
    for (let p2 = 0; p2 < n32; p2 += 4) {
      if (isCtrLE)
        c0 = ctrNum;
      else
        c3 = byteSwap2(ctrNum);
      aesEncBlockXK(c0, c1, c2, c3, totalWords);
      dst32[p2] = src32[p2] ^ BLK[0];
      dst32[p2 + 1] = src32[p2 + 1] ^ BLK[1];
      dst32[p2 + 2] = src32[p2 + 2] ^ BLK[2];
      dst32[p2 + 3] = src32[p2 + 3] ^ BLK[3];
      ctrNum = ctrNum + 1 >>> 0;
      if (!isCtr32 && !isCtrLE && ctrNum === 0) {
        const w2 = byteSwap2(c2) + 1 >>> 0;
        c2 = byteSwap2(w2);
        if (w2 === 0) {
          const w1 = byteSwap2(c1) + 1 >>> 0;
          c1 = byteSwap2(w1);
          if (w1 === 0)
            c0 = byteSwap2(byteSwap2(c0) + 1 >>> 0);
        }
      }
    }
    if (isCtrLE)
      c0 = ctrNum;
    else
      c3 = byteSwap2(ctrNum);
    BLK[0] = c0;
    BLK[1] = c1;
    BLK[2] = c2;
    BLK[3] = c3;
    return;
  }
  const k0 = XK[0], k1 = XK[1], k2 = XK[2], k3 = XK[3];
  const k4 = XK[4], k5 = XK[5], k6 = XK[6], k7 = XK[7];
  const k8 = XK[8], k9 = XK[9], k10 = XK[10], k11 = XK[11];
  const o = totalWords - 32;
  const kb = isCtrLE ? k0 & 255 : k3 >>> 24;
  let r1_t0_base, r1_t1_part, r1_t2_part, r1_t3_part;
  if (isCtrLE) {
    const s1c = c1 ^ k1, s2c = c2 ^ k2, s3c = c3 ^ k3;
    r1_t0_base = TE1[s1c >>> 8 & 255] ^ TE2[s2c >>> 16 & 255] ^ TE3[s3c >>> 24] ^ k4;
    r1_t1_part = TE0[s1c & 255] ^ TE1[s2c >>> 8 & 255] ^ TE2[s3c >>> 16 & 255] ^ k5;
    r1_t2_part = TE0[s2c & 255] ^ TE1[s3c >>> 8 & 255] ^ TE3[s1c >>> 24] ^ k6;
    r1_t3_part = TE0[s3c & 255] ^ TE2[s1c >>> 16 & 255] ^ TE3[s2c >>> 24] ^ k7;
  } else {
    const s0c = c0 ^ k0, s1c = c1 ^ k1, s2c = c2 ^ k2;
    r1_t0_base = TE0[s0c & 255] ^ TE1[s1c >>> 8 & 255] ^ TE2[s2c >>> 16 & 255] ^ k4;
    r1_t1_part = TE0[s1c & 255] ^ TE1[s2c >>> 8 & 255] ^ TE3[s0c >>> 24] ^ k5;
    r1_t2_part = TE0[s2c & 255] ^ TE2[s0c >>> 16 & 255] ^ TE3[s1c >>> 24] ^ k6;
    r1_t3_part = TE1[s0c >>> 8 & 255] ^ TE2[s1c >>> 16 & 255] ^ TE3[s2c >>> 24] ^ k7;
  }
  let p = 0;
  while (p < n32) {
    const lo = ctrNum & 255;
    const remWords = 256 - lo << 2;
    const end2 = p + remWords < n32 ? p + remWords : n32;
    let t1i, t2i, t3i;
    if (isCtrLE) {
      const s0i = ctrNum ^ k0;
      t1i = r1_t1_part ^ TE3[s0i >>> 24];
      t2i = r1_t2_part ^ TE2[s0i >>> 16 & 255];
      t3i = r1_t3_part ^ TE1[s0i >>> 8 & 255];
    } else {
      const s3i = byteSwap2(ctrNum) ^ k3;
      t1i = r1_t1_part ^ TE2[s3i >>> 16 & 255];
      t2i = r1_t2_part ^ TE1[s3i >>> 8 & 255];
      t3i = r1_t3_part ^ TE0[s3i & 255];
    }
    const u0_base = TE1[t1i >>> 8 & 255] ^ TE2[t2i >>> 16 & 255] ^ TE3[t3i >>> 24] ^ k8;
    const u1_base = TE0[t1i & 255] ^ TE1[t2i >>> 8 & 255] ^ TE2[t3i >>> 16 & 255] ^ k9;
    const u2_base = TE0[t2i & 255] ^ TE1[t3i >>> 8 & 255] ^ TE3[t1i >>> 24] ^ k10;
    const u3_base = TE0[t3i & 255] ^ TE2[t1i >>> 16 & 255] ^ TE3[t2i >>> 24] ^ k11;
    ctrChunkR12Univ(r1_t0_base, u0_base, u1_base, u2_base, u3_base, lo, kb, isCtrLE, src32, dst32, p, end2, o);
    const blocksDone = end2 - p >>> 2;
    const nextCtr = ctrNum + blocksDone >>> 0;
    if (!isCtr32 && !isCtrLE && nextCtr < ctrNum) {
      const w2 = byteSwap2(c2) + 1 >>> 0;
      c2 = byteSwap2(w2);
      if (w2 === 0) {
        const w1 = byteSwap2(c1) + 1 >>> 0;
        c1 = byteSwap2(w1);
        if (w1 === 0)
          c0 = byteSwap2(byteSwap2(c0) + 1 >>> 0);
      }
      const s0c = c0 ^ k0, s1c = c1 ^ k1, s2c = c2 ^ k2;
      r1_t0_base = TE0[s0c & 255] ^ TE1[s1c >>> 8 & 255] ^ TE2[s2c >>> 16 & 255] ^ k4;
      r1_t1_part = TE0[s1c & 255] ^ TE1[s2c >>> 8 & 255] ^ TE3[s0c >>> 24] ^ k5;
      r1_t2_part = TE0[s2c & 255] ^ TE2[s0c >>> 16 & 255] ^ TE3[s1c >>> 24] ^ k6;
      r1_t3_part = TE1[s0c >>> 8 & 255] ^ TE2[s1c >>> 16 & 255] ^ TE3[s2c >>> 24] ^ k7;
    }
    ctrNum = nextCtr;
    p = end2;
  }
  if (isCtrLE)
    c0 = ctrNum;
  else
    c3 = byteSwap2(ctrNum);
  BLK[0] = c0;
  BLK[1] = c1;
  BLK[2] = c2;
  BLK[3] = c3;
}
var MAX_ALIGNED_CHUNK = 1073741824;
function ctrCoreXK(totalWords, isCtrLE, isCtr32, c0, c1, c2, c3, src, dst) {
  const len = src.length;
  const full = len - len % BLOCK_SIZE2;
  if (full > 0) {
    if (isLE2 && ((src.byteOffset | dst.byteOffset) & 3) === 0) {
      let off = 0;
      while (off < full) {
        const chunk = full - off > MAX_ALIGNED_CHUNK ? MAX_ALIGNED_CHUNK : full - off;
        const n32 = chunk >>> 2;
        const s32 = new Int32Array(src.buffer, src.byteOffset + off, n32);
        const d32 = new Int32Array(dst.buffer, dst.byteOffset + off, n32);
        ctrWordsXK(totalWords, isCtrLE, isCtr32, c0, c1, c2, c3, s32, d32, n32);
        c0 = BLK[0];
        c1 = BLK[1];
        c2 = BLK[2];
        c3 = BLK[3];
        off += chunk;
      }
    } else {
      try {
        let off = 0;
        while (off < full) {
          const chunk = full - off > 4096 ? 4096 : full - off;
          const n32 = chunk >>> 2;
          for (let i = 0, p = off; i < n32; i++, p += 4)
            IO_CHUNK[i] = le32(src, p);
          ctrWordsXK(totalWords, isCtrLE, isCtr32, c0, c1, c2, c3, IO_CHUNK, IO_CHUNK, n32);
          c0 = BLK[0];
          c1 = BLK[1];
          c2 = BLK[2];
          c3 = BLK[3];
          for (let i = 0, p = off; i < n32; i++, p += 4)
            putLE32(dst, p, IO_CHUNK[i]);
          off += chunk;
        }
      } finally {
        IO_CHUNK.fill(0);
      }
    }
  }
  if (full < len) {
    aesEncBlockXK(c0, c1, c2, c3, totalWords);
    try {
      putLE32(CTR_TAIL, 0, BLK[0]);
      putLE32(CTR_TAIL, 4, BLK[1]);
      putLE32(CTR_TAIL, 8, BLK[2]);
      putLE32(CTR_TAIL, 12, BLK[3]);
      for (let i = full, pos = 0; i < len; i++, pos++)
        dst[i] = src[i] ^ CTR_TAIL[pos];
    } finally {
      CTR_TAIL.fill(0);
    }
  }
  BLK[0] = c0;
  BLK[1] = c1;
  BLK[2] = c2;
  BLK[3] = c3;
}
function feedAeadLengths(wipeLen, aadLen, dataLen, rev) {
  const aBits = aadLen * 8;
  const dBits = dataLen * 8;
  const ahi = Math.floor(aBits / 4294967296) | 0;
  const alo = aBits | 0;
  const dhi = Math.floor(dBits / 4294967296) | 0;
  const dlo = dBits | 0;
  if (rev)
    _ghashScratchWord(wipeLen, dhi, dlo, ahi, alo);
  else
    _ghashScratchWord(wipeLen, ahi, alo, dhi, dlo);
}
var gcm = /* @__PURE__ */ wrapCipher({ blockSize: 16, nonceLength: 12, tagLength: 16, withAAD: true, varSizeNonce: true }, function aesgcm(key, nonce, AAD, ...extra) {
  _checkExtraAAD(extra, true);
  if (nonce.length < 8)
    throw new Error("aes/gcm: invalid nonce length");
  const tagLength = 16;
  const is96 = nonce.length === 12;
  function initGcm(tw, dataLen) {
    const aadLen = AAD ? AAD.length : 0;
    aesEncBlockXK(0, 0, 0, 0, tw);
    const macLen = is96 ? dataLen + aadLen : dataLen + aadLen + nonce.length;
    const wipeLen = _ghashScratchInit(byteSwap2(BLK[0]), byteSwap2(BLK[1]), byteSwap2(BLK[2]), byteSwap2(BLK[3]), macLen);
    let j0;
    let j1;
    let j2;
    let j3;
    if (is96) {
      j0 = le32(nonce, 0);
      j1 = le32(nonce, 4);
      j2 = le32(nonce, 8);
      j3 = 16777216;
    } else {
      _ghashScratchUpdate(wipeLen, nonce, false);
      const nb = nonce.length * 8;
      _ghashScratchWord(wipeLen, 0, 0, Math.floor(nb / 4294967296) | 0, nb | 0);
      const st = _ghashScratchState();
      j0 = byteSwap2(st[0]);
      j1 = byteSwap2(st[1]);
      j2 = byteSwap2(st[2]);
      j3 = byteSwap2(st[3]);
      _ghashScratchReset();
    }
    aesEncBlockXK(j0, j1, j2, j3, tw);
    const tm0 = byteSwap2(BLK[0]);
    const tm1 = byteSwap2(BLK[1]);
    const tm2 = byteSwap2(BLK[2]);
    const tm3 = byteSwap2(BLK[3]);
    const c3 = byteSwap2(byteSwap2(j3) + 1 >>> 0);
    return { wipeLen, aadLen, j0, j1, j2, c3, tm0, tm1, tm2, tm3 };
  }
  return {
    encrypt(plaintext) {
      const len = plaintext.length;
      let wipeLen = 0;
      try {
        const tw = expandKeyInto(key, XK);
        const out = new Uint8Array(len + tagLength);
        const g = initGcm(tw, len);
        wipeLen = g.wipeLen;
        const ct = out.subarray(0, len);
        ctrCoreXK(tw, false, true, g.j0, g.j1, g.j2, g.c3, plaintext, ct);
        if (AAD && g.aadLen)
          _ghashScratchUpdate(wipeLen, AAD, false);
        if (len)
          _ghashScratchUpdate(wipeLen, ct, false);
        feedAeadLengths(wipeLen, g.aadLen, len, false);
        _ghashScratchDigest(out, len, g.tm0, g.tm1, g.tm2, g.tm3, false);
        return out;
      } finally {
        XK.fill(0);
        BLK.fill(0);
        if (wipeLen)
          _ghashScratchWipe(wipeLen);
      }
    },
    decrypt(ciphertext) {
      const data = ciphertext.subarray(0, -tagLength);
      const passedTag = ciphertext.subarray(-tagLength);
      const len = data.length;
      let wipeLen = 0;
      try {
        const tw = expandKeyInto(key, XK);
        const g = initGcm(tw, len);
        wipeLen = g.wipeLen;
        if (AAD && g.aadLen)
          _ghashScratchUpdate(wipeLen, AAD, false);
        if (len)
          _ghashScratchUpdate(wipeLen, data, false);
        feedAeadLengths(wipeLen, g.aadLen, len, false);
        _ghashScratchDigest(AEAD_TAG, 0, g.tm0, g.tm1, g.tm2, g.tm3, false);
        if (!equalBytes(AEAD_TAG, passedTag))
          throw new Error("aes-gcm: invalid tag");
        const out = new Uint8Array(len);
        ctrCoreXK(tw, false, true, g.j0, g.j1, g.j2, g.c3, data, out);
        return out;
      } finally {
        XK.fill(0);
        BLK.fill(0);
        AEAD_TAG.fill(0);
        if (wipeLen)
          _ghashScratchWipe(wipeLen);
      }
    }
  };
});

// src/push_key.ts
init_ids();
var KEY_BYTES = 32;
var NONCE_BYTES = 12;
var FORMAT = "folkmoot push 1";
function newPushKey() {
  return randomBytes(KEY_BYTES);
}
function openPush(key, sealed) {
  try {
    const bytes2 = Uint8Array.from(atob(sealed), (letter) => letter.charCodeAt(0));
    const cipher = gcm(key, bytes2.subarray(0, NONCE_BYTES), new TextEncoder().encode(FORMAT));
    const content = JSON.parse(new TextDecoder().decode(cipher.decrypt(bytes2.subarray(NONCE_BYTES))));
    const { kind, tag, tags, title, body, group, seq, sender, messages, conversations, badge: badge2, call, at_ms: atMs } = content;
    if (kind === "clear") return { kind, tags, badge: badge2, atMs };
    if (kind !== "message") return void 0;
    return {
      kind,
      tag,
      title,
      body,
      messages,
      conversations,
      atMs,
      group: group ?? void 0,
      seq: seq ?? void 0,
      sender: sender ?? void 0,
      badge: badge2 ?? void 0,
      ...call && { call: { camera: call.camera, ringMs: call.ring_ms } }
    };
  } catch {
    return void 0;
  }
}

// src/store/browser.ts
init_ids();
init_limits();
init_browser();

// src/store/store.ts
init_esm();
init_attachments();
init_entry();
init_errors();
init_entry_pb();
init_ids();
init_limits();
init_own_values();
init_search();
init_view();

// src/store/database.ts
init_errors();
init_limits();

// src/store/tables.ts
var SECRET = "secret ";
var Unusable = class extends Error {
};

// src/store/database.ts
var Database = class {
  #driver;
  #check;
  #connection;
  #instance;
  #isClosing = false;
  #isEnded = false;
  #problem;
  /** Writes happen one after the other. */
  #queue = Promise.resolve();
  /** What an empty database needs, by name. */
  #latest = /* @__PURE__ */ new Map();
  /** What the database lacks, by name. */
  #missing = /* @__PURE__ */ new Map();
  #retry;
  /** When deleting entries last made no room. */
  #fullAt = -Infinity;
  /** `check` runs for each new connection, and may throw `Unusable`. */
  constructor(driver, check) {
    this.#driver = driver;
    this.#check = check;
  }
  /** Why the last operation failed, until the database has everything again. */
  get problem() {
    return this.#problem;
  }
  /** Resolves when the writes until now have ended. */
  get written() {
    return this.#queue;
  }
  /** Returns the result of `work`, or `otherwise` if it fails. */
  async read(work, otherwise) {
    try {
      return await this.#connected(work);
    } catch (error) {
      this.#failed(error);
      return otherwise;
    }
  }
  /** Resolves when the write has succeeded or failed. */
  write(write) {
    return this.#enqueue(async () => {
      if (write.name !== void 0) {
        this.#missing.set(write.name, write);
        if (write.deletes === true) this.#latest.delete(write.name);
        else this.#latest.set(write.name, write);
      }
      if (await this.#run(write)) await this.#catchUp();
    });
  }
  /** Notes a value that this store has read, to write it again if the system deletes the database. */
  holds(write) {
    const { name } = write;
    if (name !== void 0 && !this.#latest.has(name) && !this.#missing.has(name)) this.#latest.set(name, write);
  }
  /** Closes the connection after the writes until now. The next operation opens another one. */
  pause() {
    void this.#enqueue(async () => this.#disconnect(this.#connection));
  }
  /** Notes that only the last writes follow. */
  beginClosing() {
    this.#isClosing = true;
  }
  /** Closes the database for good. */
  end(problem) {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#problem = problem;
    clearTimeout(this.#retry);
    this.#latest.clear();
    this.#missing.clear();
    this.#disconnect(this.#connection);
    this.#driver.release?.();
  }
  #enqueue(work) {
    return this.#queue = this.#queue.then(() => this.#isEnded ? void 0 : work());
  }
  /** Writes what the database lacks, first what no server has. */
  async #catchUp() {
    const writes = [...this.#missing.values()].sort((a, b) => Number(b.isOnlyCopy ?? false) - Number(a.isOnlyCopy ?? false));
    for (const write of writes) if (!await this.#run(write)) return;
    if (!this.#isEnded && this.#missing.size === 0) this.#problem = void 0;
  }
  /** Connects and writes what the database lacks, without waiting for the next write: the app may end before it. */
  recover() {
    void this.#enqueue(async () => {
      if (await this.read(async () => true, false)) await this.#catchUp();
    });
  }
  /** Returns whether the write succeeded. */
  async #run(write) {
    try {
      await this.#connected((db) => this.#withRoom(db, write));
    } catch (error) {
      this.#failed(error);
      return false;
    }
    if (write.name !== void 0) this.#missing.delete(write.name);
    return true;
  }
  /** Deletes more and more of the oldest entries until the write fits. */
  async #withRoom(db, write) {
    const isPaused = performance.now() < this.#fullAt + STORE_FULL_PAUSE_MS;
    const shares = write.isOnlyCopy === true ? STORE_SHARES : STORE_SHARES.slice(0, isPaused ? 0 : 2);
    for (let round = 0; ; round++) {
      try {
        return await write.run(db);
      } catch (error) {
        if (this.#driver.faultOf(error) !== "full") throw error;
        const share = shares[round];
        if (share === void 0 || !await db.deleteShare(share)) {
          if (round > 0) this.#fullAt = performance.now();
          throw error;
        }
        await new Promise((resolve) => setTimeout(resolve, 100));
      }
    }
  }
  /** Runs `work`, and once more with a new connection if this one is broken. */
  async #connected(work) {
    for (let isLast = false; ; isLast = true) {
      if (this.#isEnded) throw new Unusable("it is closed");
      const connection = this.#connection ??= this.#connect();
      let db;
      try {
        db = await connection;
        return await work(db);
      } catch (error) {
        const isBroken = this.#driver.faultOf(error) === "broken";
        if (isBroken || db === void 0) this.#disconnect(connection);
        if (!isBroken || isLast) throw error;
      }
    }
  }
  async #connect() {
    const db = await this.#driver.open({
      closed: () => {
        this.#disconnect(connection);
        this.recover();
      },
      ended: (problem) => this.end(problem)
    }, this.#isClosing);
    const connection = this.#connection;
    if (this.#isEnded) this.#driver.release?.();
    try {
      await this.#check(db);
    } catch (error) {
      db.close();
      throw error;
    }
    const instance = await db.instance().catch(() => void 0);
    if (instance === void 0 || instance !== this.#instance) {
      for (const [name, write] of this.#latest) this.#missing.set(name, write);
    }
    this.#instance = instance;
    if (this.#missing.size > 0) this.#recoverLater();
    return db;
  }
  #disconnect(connection) {
    if (this.#connection === connection) this.#connection = void 0;
    connection?.then((db) => db.close(), () => {
    });
  }
  #failed(error) {
    if (this.#isEnded) return;
    const problem = `${this.#driver.title} failed: ${asError(error).message || error.name}`;
    if (error instanceof Unusable || this.#driver.faultOf(error) === "final") return this.end(problem);
    this.#problem = problem;
    if (this.#missing.size > 0 || this.#connection === void 0) this.#recoverLater();
  }
  #recoverLater() {
    this.#retry ??= setTimeout(() => {
      this.#retry = void 0;
      this.recover();
    }, STORE_RETRY_MS);
  }
};

// src/store/store.ts
var DRAFT = "draft ";
var RESPONSES = "responses ";
var NOTE = "note ";
var WAITING2 = { threadMark: "thread mark ", deferred: "deferred ", mark: "read mark " };
var UNSENT_VALUES = [DRAFT, WAITING2.deferred, `${NOTE}unsent-text `];
var IV2 = 12;
var KEY_CHECK = new TextEncoder().encode("folkmoot");
function erased(sealed) {
  if (sealed.bodyHash.length > 0) return sealed;
  const hash = bodyHash(sealed.salt, sealed.body);
  return create(SealedEntrySchema, { header: sealed.header, bodyHash: hash, chain: sealed.chain });
}
var withBytes = (_, value) => Array.isArray(value?.bytes) ? Uint8Array.from(value.bytes) : value;
var UNSENT = "unsent ";
async function rememberHandover(db, id) {
  const known = (await db.values(HANDED_OVER)).map(([key, bytes2]) => ({ key, number: Number(new TextDecoder().decode(bytes2)) }));
  const next = Math.max(0, ...known.map(({ number }) => number)) + 1;
  await db.setValue(id, new TextEncoder().encode(`${next}`));
  for (const { key, number } of known) if (number <= next - HANDOVERS_MAX) await db.setValue(key, void 0);
}
var Store = class {
  /** @internal Opens entries of an encrypted conversation. A client with encryption sets it. */
  openEntries;
  #limits;
  #database;
  #rawKey;
  #tab;
  #key;
  /** The user of this store's client. */
  #owner;
  /** The last place of the unsent messages that the database had when this store opened it. */
  #lastOldOrder;
  #order = 0;
  /** The places of this tab's unsent messages after `#lastOldOrder`, by id. A new state of a message keeps its place. */
  #orders = /* @__PURE__ */ new Map();
  /** The ids of the unsent messages that the current client has written. */
  #newMessages = /* @__PURE__ */ new Set();
  #kept = 0;
  /** @internal With a `key`, the store seals texts and names. */
  constructor(driver, limits, key) {
    this.#limits = limits;
    this.#rawKey = key;
    this.#database = new Database(driver, (db) => this.#check(db));
  }
  /** Identifies this tab, or this run of the app. */
  get tab() {
    return this.#tab ??= hex(randomBytes(8));
  }
  /** @internal Names the channel of the tabs that share this store and one session. */
  get channel() {
    return void 0;
  }
  /** Why the client works without this store, or why the store lacks something. Undefined again when this is over. */
  get problem() {
    return this.#database.problem;
  }
  /** Resolves when the writes until now have ended. */
  get written() {
    return this.#database.written;
  }
  /** @internal Notes that the unsent messages until now are those of earlier clients. */
  beginClient() {
    this.#newMessages.clear();
  }
  /** @internal Opens the database. */
  open() {
    return this.#database.read(async () => {
    }, void 0);
  }
  /** @internal Closes the database while the app sleeps. */
  pause() {
    this.#database.pause();
  }
  /** @internal Opens it again. If the system has deleted it meanwhile, the store writes what it still knows. */
  resume() {
    this.#database.recover();
  }
  /** Checks that a new connection leads to a database with this key and of this user. */
  async #check(db) {
    const key = this.#rawKey;
    try {
      this.#key ??= key && await crypto.subtle.importKey("raw", key, "AES-GCM", false, ["encrypt", "decrypt"]);
    } catch (error) {
      throw new Unusable(`it cannot use the key: ${asError(error).message}`);
    }
    const check = await db.value("key");
    if (check === void 0) await db.setValue("key", await this.#seal(KEY_CHECK));
    const opened2 = check === void 0 ? KEY_CHECK : await this.#unseal(check).catch(() => void 0);
    if (opened2 === void 0 || !sameBytes(opened2, KEY_CHECK)) throw new Unusable("it was sealed with another key, or without one");
    await this.#checkOwner(db);
    if ((await db.values("expiry ")).length > 0) {
      await Promise.resolve().then(() => (init_expiry(), expiry_exports)).then(({ expireStore: expireStore2 }) => expireStore2(this, db, (row) => this.#withoutText(row))).catch(() => {
      });
    }
    this.#lastOldOrder ??= (await db.messages()).reduce((last, row) => Math.max(last, row.order), 0);
  }
  /** The client checks this too, but not if the database failed when it started. */
  async #checkOwner(db) {
    const [kept, owner] = [await db.value("owner"), this.#owner];
    if (kept === void 0 || owner === void 0) return;
    if (kept.user !== owner.user || kept.cluster !== owner.cluster) throw new Unusable("it belongs to another user");
  }
  /** @internal */
  async device() {
    const device = await this.#database.read((db) => db.value("device"), void 0);
    if (device !== void 0) this.#database.holds(this.#deviceWrite(device));
    return device;
  }
  /** @internal Returns the stored id, or else stores this one. Tabs that start together get the same. */
  async claimDevice(drawn) {
    const claim = async () => await this.device() ?? this.rememberDevice(drawn).then(() => drawn);
    const locks2 = this.channel === void 0 ? void 0 : globalThis.navigator?.locks;
    return await this.device() ?? locks2?.request(`${this.channel} device`, claim).catch(claim) ?? claim();
  }
  /** @internal */
  rememberDevice(device) {
    return this.#database.write(this.#deviceWrite(device));
  }
  /** @internal */
  async owner() {
    const owner = await this.#database.read((db) => db.value("owner"), void 0);
    if (owner !== void 0) this.#database.holds(this.#ownerWrite(this.#owner = owner));
    return owner;
  }
  /** @internal */
  rememberOwner(owner) {
    return this.#database.write(this.#ownerWrite(this.#owner = owner));
  }
  /** @internal Keeps entries of a group. If one of them recalls a message, the store deletes its text. */
  keep(group, entries) {
    return this.#database.write({ run: (db) => this.#keep(db, group, entries) });
  }
  async #keep(db, group, entries) {
    const rows = await Promise.all(entries.map((sealed) => this.#row(db, group, sealed)));
    if (rows.length === 0) return;
    const [from, to] = [rows[0]?.seq ?? 0, rows.at(-1)?.seq ?? 0];
    const isOther = await this.#isOtherHistory(db, group, from, to, new Map(rows.map(({ seq }, at) => [seq, entries[at]])));
    if (isOther) await db.deleteEntries(group);
    const bySeq = new Map(rows.map((row) => [row.seq, row]));
    const recalls = [...rows, ...await db.changes(group, from, to)].filter((row) => row.recalls);
    for (const target of new Set(recalls.map((row) => row.target ?? 0))) {
      const versions = [...await this.#versions(db, group, target), ...rows.filter((row) => row.seq === target || row.target === target)];
      let reduced = erased;
      for (const row of versions) if (row.recalls && readEntry(await this.#sealedEntry(row)).header.forgets) reduced = blanked;
      for (const row of versions) if (!row.recalls || row.seq === target) bySeq.set(row.seq, await this.#withoutText(row, reduced));
    }
    await db.putEntries([...bySeq.values()].sort((a, b) => a.seq - b.seq));
    this.#kept += rows.length;
    if (this.#kept >= STORE_CHECK_EVERY) await this.#deleteOldest(db);
  }
  /** @internal Returns the last entries before `before`, or the newest ones: in order, and none is missing. */
  page(group, before, limit) {
    return this.#database.read(async (db) => {
      const end2 = before ?? await db.lastSeq(group) + 1;
      const rows = await db.entries(group, end2 - limit, end2 - 1);
      const gap = rows.findLastIndex((row, at) => row.seq !== end2 - rows.length + at);
      return this.#openedEntries(group, rows.slice(gap + 1), before === void 0);
    }, []);
  }
  /** @internal Deletes the entries of a group, and the reactions to them. */
  forget(group) {
    const run = async (db) => {
      await db.setValue(RESPONSES + group, void 0);
      await db.deleteEntries(group);
    };
    return this.#database.write({ name: `entries ${group}`, deletes: true, run });
  }
  /** @internal Runs a write of `expiry.ts`. */
  change(run) {
    return this.#database.write({ run: (db) => run(db, (row) => this.#withoutText(row)) });
  }
  /** @internal Reads keys. It rejects, because a store that fails must not count as empty. */
  async secret(name) {
    const found = await this.#database.read(async (db) => {
      const kept = await db.value(SECRET + name);
      return kept && this.#unseal(kept);
    }, null);
    if (found === null) throw new Error(this.problem);
    return found;
  }
  /** @internal */
  async secretNames() {
    const rows = await this.#database.read((db) => db.values(SECRET), null);
    if (rows === null) throw new Error(this.problem);
    return rows.map(([key]) => key.slice(SECRET.length));
  }
  /** @internal Writes keys, or rejects. The write is not repeated: another tab may have newer ones by then. */
  async keepSecret(name, bytes2) {
    let isKept = false;
    const run = async (db) => {
      await db.setValue(SECRET + name, bytes2 && await this.#seal(bytes2));
      isKept = true;
    };
    await this.#database.write({ isOnlyCopy: true, run });
    if (!isKept) throw new Error(this.problem);
  }
  /** @internal Writes the latest value of these keys again if the system deletes the database. */
  holdSecret(name, latest) {
    const run = async (db) => {
      const bytes2 = latest();
      if (bytes2 !== void 0 && await db.value(SECRET + name) === void 0) await db.setValue(SECRET + name, await this.#seal(bytes2));
    };
    this.#database.holds({ name: SECRET + name, isOnlyCopy: true, run });
  }
  /** @internal Keeps the reactions to the newest messages of a group, and the numbers of replies. */
  keepResponses(group, responses) {
    return this.#database.write({ run: async (db) => db.setValue(RESPONSES + group, await this.#seal(responses)) });
  }
  /** @internal */
  responses(group) {
    return this.#database.read(async (db) => {
      const kept = await db.value(RESPONSES + group);
      return kept && this.#unseal(kept);
    }, void 0);
  }
  /** @internal Keeps the list of the user's groups. */
  keepGroups(groups) {
    return this.#keepText("conversations", groups);
  }
  /** @internal */
  groups() {
    return this.#text("conversations");
  }
  /** @internal Keeps the user's contacts. */
  keepContacts(contacts) {
    return this.#keepText("contacts", contacts);
  }
  /** @internal */
  contacts() {
    return this.#text("contacts");
  }
  /** @internal Keeps what the user keeps about groups on all devices. */
  keepOwn(own) {
    return this.#keepText("own", own);
  }
  /** @internal */
  own() {
    return this.#text("own");
  }
  /** @internal Keeps a draft that the server does not have. Undefined: it has it now. */
  keepDraft(group, text) {
    return this.#keepText(DRAFT + group, text);
  }
  /** @internal Returns these drafts by group. */
  drafts() {
    return this.#database.read(async (db) => {
      const drafts = /* @__PURE__ */ new Map();
      for (const [key, bytes2] of await db.values(DRAFT)) drafts.set(key.slice(DRAFT.length), await this.#heldText(key, bytes2));
      return drafts;
    }, /* @__PURE__ */ new Map());
  }
  /** @internal Keeps a change that the server does not have. It replaces that of any tab under this key, or adds to it. */
  keepWaiting(kind, key, change, addition) {
    const name = WAITING2[kind] + key;
    const write = this.#textWrite(name, change);
    if (addition === void 0) return this.#writeAlone(write);
    this.#database.recover();
    let runs = 0;
    const run = async (db) => {
      const later = runs++ === 0 && this.problem === void 0 ? addition.added : change;
      const earlier = await this.#textIn(db, name);
      await this.#textWrite(name, earlier === void 0 ? later : addition.merge(earlier, later)).run(db);
    };
    return this.#writeAlone({ ...write, run });
  }
  /** @internal Deletes it, unless another tab has changed it. Without `change`, it deletes that of any tab. */
  deleteWaiting(kind, key, change) {
    const name = WAITING2[kind] + key;
    const deletion = this.#textWrite(name, void 0);
    const run = async (db) => {
      if (change === void 0 || this.problem !== void 0 || await this.#textIn(db, name) === change) await deletion.run(db);
    };
    return this.#writeAlone({ ...deletion, run });
  }
  /** @internal What has become of this tab's change. Undefined: another tab has sent it, or a later one. */
  async latestWaiting(kind, key, own) {
    this.#database.recover();
    await this.written;
    return this.problem === void 0 ? this.#database.read((db) => this.#textIn(db, WAITING2[kind] + key), own) : own;
  }
  /** @internal */
  waiting(kind) {
    return this.#heldTexts(WAITING2[kind]);
  }
  /** @internal Keeps a text under one of the keys of `Notebook`. Undefined deletes it. */
  keepNote(key, text) {
    return this.#keepText(NOTE + key, text);
  }
  /** @internal Returns those whose keys begin like this. */
  async notes(prefix) {
    await this.written;
    return this.#database.read(async (db) => {
      const notes = /* @__PURE__ */ new Map();
      for (const [key, bytes2] of await db.values(NOTE + prefix)) notes.set(key.slice(NOTE.length), new TextDecoder().decode(await this.#unseal(bytes2)));
      return notes;
    }, /* @__PURE__ */ new Map());
  }
  /** @internal Keeps a message, or its new state. */
  keepMessage(message) {
    if (!this.#orders.has(message.id)) this.#newMessages.add(message.id);
    return this.#database.write(this.#messageWrite(message));
  }
  /** @internal */
  deleteMessage(id) {
    this.#orders.delete(id);
    this.#newMessages.delete(id);
    const run = async (db) => {
      if (id.startsWith(HANDED_OVER)) await rememberHandover(db, id);
      await db.deleteMessage(id);
    };
    return this.#database.write({ name: UNSENT + id, deletes: true, run });
  }
  /**
   * Whether the message with this `handoverId` is in the outbox of any tab, or has left it. Delete a posted message from
   * your own queue after `written`. If the app ends before that, ask this before you post it again.
   */
  async hasTaken(handoverId) {
    const id = HANDED_OVER + handoverId;
    await this.written;
    return this.#database.read(async (db) => (await db.messages()).some((row) => row.id === id) || await db.value(id) !== void 0, false);
  }
  /** @internal Deletes the unsent messages of the current client, also those that it writes meanwhile. */
  async deleteNewMessages() {
    do {
      for (const id of this.#newMessages) void this.deleteMessage(id);
      await this.written;
    } while (this.#newMessages.size > 0);
  }
  /** @internal Takes over the messages of closed tabs and earlier runs. Returns them in order. */
  async adopt() {
    await this.#database.written;
    const messages = await this.#database.read(async (db) => {
      const orphans = await db.adopt(this.tab);
      orphans.sort((a, b) => a.order - b.order);
      return Promise.all(orphans.map(async ({ id, group, bytes: bytes2 }) => {
        const kept = JSON.parse(new TextDecoder().decode(await this.#unseal(bytes2)), withBytes);
        const clientMsgId = kept.clientMsgId && Uint8Array.from(kept.clientMsgId);
        return { ...NO_EXTRAS, ...kept, id, group, clientMsgId };
      }));
    }, []);
    for (const message of messages) this.#database.holds(this.#messageWrite(message));
    return messages;
  }
  /**
   * Returns the newest messages with this text, in one group or in all. It also looks into file names and polls, and
   * ignores case and accents. Once `isEnough` returns true, it ends with what it has found so far. Once `isAnswered`
   * does, it looks only into encrypted conversations.
   */
  async search(text, { group, limit = 50, isEnough, isAnswered } = {}) {
    const wanted = searchForm(text).trim();
    const found = /* @__PURE__ */ new Map();
    if (wanted === "") return [];
    const kept = await this.own();
    const own = new Map(kept === void 0 ? [] : JSON.parse(kept).groups);
    const isDeleted = (of, seq) => isHidden2(own.get(of) ?? { hidden: [] }, seq);
    return this.#database.read(async (db) => {
      let before;
      for (; ; ) {
        const rows = await db.newest(before, STORE_SCAN);
        const isWanted = (row) => (group ?? row.group) === row.group && !isDeleted(row.group, row.target ?? row.seq) && (isEncrypted(row.group) || before === void 0 || isAnswered?.() !== true);
        for (const row of await this.#containing(rows.filter(isWanted), wanted)) {
          const message = await this.#message(db, row.group, row.target ?? row.seq);
          if (message !== void 0 && contains(message, wanted)) found.set(`${row.group} ${message.seq}`, { ...message, group: row.group });
        }
        before = rows.at(-1)?.time;
        if (found.size >= limit || rows.length < STORE_SCAN || isEnough?.() === true) return [...found.values()].slice(0, limit);
      }
    }, []);
  }
  /** Finishes the writes and closes the database. Close the client first. When it resolves, you can delete the database. */
  async close() {
    this.#database.beginClosing();
    await this.written;
    await this.written;
    this.abandon();
  }
  /** Closes the database at once, and drops the queued writes: for data that you are about to delete. */
  abandon() {
    this.#database.end("the application closed the store");
  }
  /** The rows with this text. Those of one group are opened together. */
  async #containing(rows, wanted) {
    const found = /* @__PURE__ */ new Set();
    for (const group of new Set(rows.map((row) => row.group))) {
      const some2 = rows.filter((row) => row.group === group);
      for (const [at, sealed] of (await this.#openedEntries(group, some2)).entries()) if (contains(readEntry(sealed), wanted)) found.add(some2[at]);
    }
    return rows.filter((row) => found.has(row));
  }
  /** Reads a message, and its edits and recalls. */
  async #versions(db, group, seq) {
    return (await Promise.all([db.entries(group, seq, seq), db.changes(group, seq, seq)])).flat();
  }
  /** A message with its edits. */
  async #message(db, group, seq) {
    const entries = (await this.#openedEntries(group, await this.#versions(db, group, seq))).map(readEntry);
    const view = new View();
    view.append(entries, 0);
    return view.get(seq);
  }
  /** Whether the server has replaced the history that the store has: the new entries do not fit to it. */
  async #isOtherHistory(db, group, from, to, entries) {
    for (const row of await db.entries(group, from - 1, to + 1)) {
      const kept = await this.#sealedEntry(row);
      const [before, same, next] = [-1, 0, 1].map((step) => entries.get(row.seq + step));
      if (same !== void 0) {
        if (!sameBytes(same.chain, kept.chain)) return true;
        continue;
      }
      if (before !== void 0 && !follows(kept, before.chain)) return true;
      if (next !== void 0 && !follows(next, kept.chain)) return true;
    }
    return false;
  }
  async #withoutText(row, reduced = erased) {
    return { ...row, bytes: await this.#seal(toBinary(SealedEntrySchema, reduced(await this.#sealedEntry(row)))) };
  }
  /** Deletes what is too old, and the oldest tenth if there is too much. A wrong clock of the device deletes nothing. */
  async #deleteOldest(db) {
    this.#kept = 0;
    const newest = (await db.newest(void 0, 1))[0]?.time ?? 0;
    await db.deleteBefore(newest - (this.#limits.maxAge ?? STORE_AGE_MS));
    if (await db.size() > (this.#limits.maxBytes ?? STORE_BYTES)) await db.deleteShare(0.1);
  }
  /** Also notes the timer of the entry, as `expiry.ts` reads it. */
  async #row(db, group, sealed) {
    const { kind, seq, time, header } = readEntry(sealed);
    if (header.eraseAtMs > 0n) await db.setValue(`expiry ${group} ${seq}`, new TextEncoder().encode(`${header.eraseAtMs}`));
    const bytes2 = await this.#seal(toBinary(SealedEntrySchema, sealed));
    const row = { group, seq, time, bytes: bytes2 };
    if (kind !== "edit" && kind !== "recall") return row;
    return { ...row, target: Number(header.target), recalls: kind === "recall" };
  }
  /** Returns none of an encrypted conversation if nothing can check them. */
  async #openedEntries(group, rows, isNewestPage = false) {
    const entries = await Promise.all(rows.map((row) => this.#sealedEntry(row)));
    if (!isEncrypted(group)) return entries;
    return this.openEntries?.(group, entries, isNewestPage).then(() => entries, () => []) ?? [];
  }
  async #sealedEntry(row) {
    return fromBinary(SealedEntrySchema, await this.#unseal(row.bytes));
  }
  async #seal(bytes2) {
    if (this.#key === void 0) return bytes2;
    const iv = randomBytes(IV2);
    const sealed = await crypto.subtle.encrypt({ name: "AES-GCM", iv }, this.#key, bytes2);
    const all = new Uint8Array(IV2 + sealed.byteLength);
    all.set(iv);
    all.set(new Uint8Array(sealed), IV2);
    return all;
  }
  async #unseal(bytes2) {
    if (this.#key === void 0) return bytes2;
    const parts = { name: "AES-GCM", iv: bytes2.slice(0, IV2) };
    return new Uint8Array(await crypto.subtle.decrypt(parts, this.#key, bytes2.slice(IV2)));
  }
  #deviceWrite(device) {
    return { name: "device", isOnlyCopy: true, run: (db) => db.setValue("device", device) };
  }
  #ownerWrite(owner) {
    return { name: "owner", isOnlyCopy: true, run: (db) => this.#checkOwner(db).then(() => db.setValue("owner", owner)) };
  }
  #messageWrite({ id, group, ...rest }) {
    const order = this.#orders.get(id) ?? ++this.#order;
    this.#orders.set(id, order);
    const run = async (db) => {
      const text = JSON.stringify(rest, (_, field) => field instanceof Uint8Array ? { bytes: [...field] } : field);
      const bytes2 = await this.#seal(new TextEncoder().encode(text));
      await db.putMessage({ id, order: (this.#lastOldOrder ?? 0) + order, tab: this.tab, group, bytes: bytes2 });
    };
    return { name: UNSENT + id, isOnlyCopy: true, run };
  }
  /** Without a text, it deletes the key. */
  #textWrite(key, text) {
    const run = async (db) => {
      await db.setValue(key, text === void 0 ? void 0 : await this.#seal(new TextEncoder().encode(text)));
    };
    return { name: key, isOnlyCopy: [DRAFT, ...Object.values(WAITING2), `${NOTE}unsent`].some((prefix) => key.startsWith(prefix)), deletes: text === void 0, run };
  }
  async #textIn(db, key) {
    const kept = await db.value(key);
    return kept && new TextDecoder().decode(await this.#unseal(kept));
  }
  /** No other tab makes a write of this name meanwhile. */
  #writeAlone(write) {
    const locks2 = this.channel === void 0 ? void 0 : globalThis.navigator?.locks;
    const run = async (db) => locks2?.request(`${this.channel} ${write.name}`, () => write.run(db)) ?? write.run(db);
    return this.#database.write({ ...write, run });
  }
  #keepText(key, text) {
    return this.#database.write(this.#textWrite(key, text));
  }
  #text(key) {
    return this.#database.read(async (db) => {
      const kept = await db.value(key);
      return kept && this.#heldText(key, kept);
    }, void 0);
  }
  #heldTexts(prefix) {
    return this.#database.read(async (db) => Promise.all((await db.values(prefix)).map(([key, bytes2]) => this.#heldText(key, bytes2))), []);
  }
  /** Decodes a text, and remembers it in case the system deletes the database. */
  async #heldText(key, bytes2) {
    const text = new TextDecoder().decode(await this.#unseal(bytes2));
    this.#database.holds(this.#textWrite(key, text));
    return text;
  }
};

// src/store/browser.ts
var BrowserStore = class extends Store {
  name;
  constructor(options = {}) {
    const name = options.name ?? "folkmoot";
    super(indexedDbDriver(name, () => this.tab), options, options.key);
    this.name = name;
  }
  /**
   * Closes the store, and deletes all but the keys of encrypted conversations: for a session that has ended while this
   * device may have the user's last keys. The next client with a store of this name is the same device.
   */
  async closeKeepingKeys() {
    await this.#closeAndClear(false);
  }
  /**
   * The same, but unsent messages, drafts and reactions stay too, for the next client of this user. Of a note, only the
   * text of unsent edits stays, which `Notebook.resume` adds to the group's draft. Resolves with whether there are any.
   */
  async closeKeepingUnsent() {
    await this.close();
    return this.#closeAndClear(true);
  }
  async #closeAndClear(keepsUnsent) {
    this.abandon();
    const request = indexedDB.open(this.name);
    request.onupgradeneeded = () => request.transaction?.abort();
    const db = await result(request).catch((error) => error.name === "AbortError" ? void 0 : Promise.reject(error));
    if (db === void 0) return false;
    const transaction = db.transaction(["state", "outbox", "entries"], "readwrite");
    db.close();
    const outbox = transaction.objectStore("outbox");
    if (!keepsUnsent) outbox.clear();
    transaction.objectStore("entries").clear();
    const state = transaction.objectStore("state");
    const [messages, keys] = await Promise.all([result(outbox.count()), result(state.getAllKeys())]);
    const isUnsent = (key) => keepsUnsent && UNSENT_VALUES.some((start) => key.startsWith(start));
    for (const key of keys.map(String)) if (!belongsToKeys(key) && !isUnsent(key)) state.delete(key);
    await done(transaction);
    return messages > 0 || keys.map(String).some(isUnsent);
  }
  /** @internal */
  get channel() {
    return `folkmoot ${this.name}`;
  }
};
var VERSION = 1;
var INSTANCE = "instance";
var belongsToKeys = (key) => key.startsWith(SECRET) ? !key.endsWith(".page") : [INSTANCE, "key", "device", "owner"].includes(key);
var FAULTS = {
  QuotaExceededError: "full",
  InvalidStateError: "broken",
  UnknownError: "broken",
  AbortError: "broken",
  VersionError: "final",
  SecurityError: "final"
};
var result = (request) => new Promise((resolve, reject) => {
  request.onsuccess = () => resolve(request.result);
  request.onerror = () => reject(request.transaction?.error ?? request.error);
});
var done = (transaction) => new Promise((resolve, reject) => {
  transaction.oncomplete = () => resolve();
  transaction.onabort = () => reject(transaction.error ?? new DOMException("the transaction was aborted", "AbortError"));
});
var seqs = (group, from = 0, to = Infinity) => IDBKeyRange.bound([group, from], [group, to]);
function indexedDbDriver(name, tab) {
  const lockOf = (tab2) => `folkmoot ${name} tab ${tab2}`;
  let release;
  return {
    title: "the browser's store",
    async open(events, isClosing) {
      const db = await openDatabase(name, events, isClosing);
      release ??= liveAs(lockOf(tab()));
      return tablesOf(db, lockOf);
    },
    faultOf: (error) => FAULTS[error?.name ?? ""],
    release: () => release?.()
  };
}
async function openDatabase(name, events, isClosing) {
  if (!("indexedDB" in globalThis)) {
    throw new Unusable("this platform has no IndexedDB. BrowserStore works only in browsers: on phones, use SqliteStore; in Node.js, leave out `store`, and the client keeps everything in memory");
  }
  const request = indexedDB.open(name, VERSION);
  request.onupgradeneeded = () => {
    if (isClosing) return request.transaction?.abort();
    const db2 = request.result;
    db2.createObjectStore("state");
    db2.createObjectStore("outbox", { keyPath: "id" });
    const entries = db2.createObjectStore("entries", { keyPath: ["group", "seq"] });
    entries.createIndex("time", "time");
    entries.createIndex("target", ["group", "target"]);
  };
  const db = await result(request);
  db.onversionchange = () => events.ended("another tab has deleted or upgraded the store");
  db.onclose = events.closed;
  return db;
}
function tablesOf(db, lockOf) {
  const read2 = (name) => db.transaction(name).objectStore(name);
  const write = async (name, work, durability = "default") => {
    const transaction = db.transaction(name, "readwrite", { durability });
    const [outcome2] = await Promise.all([work(transaction.objectStore(name)), done(transaction)]);
    return outcome2;
  };
  return {
    instance: () => write("state", async (table) => {
      const known = await result(table.get(INSTANCE));
      const instance = known ?? hex(randomBytes(8));
      if (known === void 0) table.put(instance, INSTANCE);
      return instance;
    }),
    value: (key) => result(read2("state").get(key)),
    setValue: (key, value) => write("state", (table) => void (value === void 0 ? table.delete(key) : table.put(value, key)), key.startsWith(SECRET) ? "strict" : "default"),
    async values(prefix) {
      const [table, range] = [read2("state"), IDBKeyRange.bound(prefix, `${prefix}￿`)];
      const [keys, values] = await Promise.all([result(table.getAllKeys(range)), result(table.getAll(range))]);
      return values.map((value, at) => [String(keys[at]), value]);
    },
    entries: (group, from, to) => result(read2("entries").getAll(seqs(group, from, to))),
    changes: (group, from, to) => result(read2("entries").index("target").getAll(seqs(group, from, to))),
    async firstSeq(group) {
      const cursor = await result(read2("entries").openKeyCursor(seqs(group)));
      return cursor?.primaryKey?.[1] ?? 0;
    },
    async lastSeq(group) {
      const cursor = await result(read2("entries").openKeyCursor(seqs(group), "prev"));
      return cursor?.primaryKey?.[1] ?? 0;
    },
    newest: (before, count) => new Promise((resolve, reject) => {
      const rows = [];
      const request = read2("entries").index("time").openCursor(IDBKeyRange.upperBound(before ?? Infinity, true), "prev");
      request.onerror = () => reject(request.error);
      request.onsuccess = () => {
        const cursor = request.result;
        const row = cursor?.value;
        if (row === void 0 || rows.length >= count && row.time !== rows.at(-1)?.time) return resolve(rows);
        rows.push(row);
        cursor?.continue();
      };
    }),
    async size() {
      const index = read2("entries").index("time");
      const [count, sample] = await Promise.all([result(index.count()), result(index.getAll(null, STORE_SCAN))]);
      return sample.reduce((sum, row) => sum + row.bytes.length + 100, 0) / Math.max(1, sample.length) * count;
    },
    putEntries: (rows) => write("entries", (table) => rows.forEach((row) => table.put(row))),
    deleteEntries: (group, to) => write("entries", (table) => void table.delete(seqs(group, 0, to))),
    deleteBefore: (time) => write("entries", (table) => {
      const request = table.index("time").openCursor(IDBKeyRange.upperBound(time, true));
      request.onsuccess = () => {
        request.result?.delete();
        request.result?.continue();
      };
    }),
    deleteShare: (share) => write("entries", async (table) => {
      const count = await result(table.count());
      if (count === 0) return false;
      for (const key of await result(table.index("time").getAllKeys(null, Math.ceil(count * share)))) table.delete(key);
      return true;
    }),
    messages: () => result(read2("outbox").getAll()),
    putMessage: (row) => write("outbox", async (table) => {
      const known = await result(table.get(row.id));
      table.put({ ...row, order: known?.order ?? row.order });
    }),
    deleteMessage: (id) => write("outbox", (table) => void table.delete(id)),
    async adopt(tab) {
      const living = new Set(await livingTabs());
      return write("outbox", async (table) => {
        const rows = await result(table.getAll());
        const orphans = rows.filter((row) => row.tab !== tab && !living.has(lockOf(row.tab)));
        for (const row of orphans) table.put({ ...row, tab });
        return orphans;
      });
    },
    close: () => db.close()
  };
}

// src/store/sqlite.ts
init_errors();
init_ids();
init_limits();
var SqliteStore = class extends Store {
  #driver;
  /** Only one store may use a file at a time. */
  constructor(open, { keychain, ...limits } = {}) {
    const driver = new SqliteDriver(open, keychain);
    super(driver, limits);
    this.#driver = driver;
  }
  /** Finishes the writes and closes the file. Close the client first. When it resolves, you can delete or open the file. */
  async close() {
    await super.close();
    await this.#driver.closed;
  }
};
var PHONE = "folkmoot.phone";
var VERSION2 = 1;
var SCHEMA = [
  "PRAGMA auto_vacuum = FULL",
  "CREATE TABLE IF NOT EXISTS state (key TEXT PRIMARY KEY, value BLOB NOT NULL)",
  "CREATE TABLE IF NOT EXISTS outbox (id TEXT PRIMARY KEY, place INTEGER NOT NULL, tab TEXT NOT NULL, group_id TEXT NOT NULL, bytes BLOB NOT NULL)",
  `CREATE TABLE IF NOT EXISTS entries (
    group_id TEXT NOT NULL, seq INTEGER NOT NULL, time INTEGER NOT NULL, target INTEGER, recalls INTEGER NOT NULL, bytes BLOB NOT NULL,
    PRIMARY KEY (group_id, seq))`,
  "CREATE INDEX IF NOT EXISTS entries_by_time ON entries (time)",
  "CREATE INDEX IF NOT EXISTS entries_by_target ON entries (group_id, target, seq) WHERE target IS NOT NULL",
  "INSERT OR IGNORE INTO state VALUES ('instance', json_quote(hex(randomblob(8))))",
  `PRAGMA user_version = ${VERSION2}`
];
var SqliteError = class extends Error {
};
var SqliteDriver = class {
  title = "the SQLite store";
  /** Resolves when all connections until now are closed. */
  closed = Promise.resolve();
  #open;
  #keychain;
  #phone;
  #last = Promise.resolve();
  constructor(open, keychain) {
    this.#open = open;
    this.#keychain = keychain;
  }
  async open() {
    let ended;
    const end2 = new Promise((resolve) => ended = resolve);
    this.closed = this.closed.then(() => end2);
    const opening = this.#inTurn(async () => adapted(await this.#open()));
    opening.catch(ended);
    const db = await opening;
    let isClosed = false;
    const tables = new SqliteTables(
      (sql, values) => this.#inTurn(async () => {
        if (isClosed) throw new Error("the database is closed");
        return (await db.execute(sql, values)).rows;
      }),
      () => void this.#inTurn(async () => {
        if (isClosed) return;
        isClosed = true;
        await db.close();
      }).then(ended, ended)
      // it fails if the connection was already broken
    );
    try {
      await tables.prepare();
      const keychain = this.#keychain;
      if (keychain !== void 0) await tables.claim(this.#phone ??= await this.#inTurn(async () => phoneId(keychain)));
    } catch (error) {
      tables.close();
      throw error;
    }
    return tables;
  }
  faultOf(error) {
    if (!(error instanceof SqliteError)) return void 0;
    if (/disk is full/.test(error.message)) return "full";
    return /not a database|malformed/.test(error.message) ? "final" : "broken";
  }
  /** Calls the library one call at a time: it must not close a database during a statement, or open one that it still closes. */
  #inTurn(call) {
    const outcome2 = this.#last.then(call).catch((error) => {
      throw new SqliteError(asError(error).message);
    });
    this.#last = outcome2.catch(() => {
    });
    return outcome2;
  }
};
function phoneId(keychain) {
  if (keychain.getItem(PHONE) === null) keychain.setItem(PHONE, hex(randomBytes(16)));
  const id = keychain.getItem(PHONE);
  if (typeof id !== "string") throw new Error("the keychain does not return what the store has written");
  return id;
}
function adapted(db) {
  if (!("getAllAsync" in db)) return db;
  return { execute: async (sql, values) => ({ rows: await db.getAllAsync(sql, values) }), close: () => db.closeAsync() };
}
var bytesOf2 = (blob) => new Uint8Array(blob);
function encode3(value) {
  if (value instanceof Uint8Array) return value;
  return typeof value === "bigint" ? `${value}n` : JSON.stringify(value);
}
function decode2(value) {
  if (typeof value !== "string") return bytesOf2(value);
  return value.endsWith("n") ? BigInt(value.slice(0, -1)) : JSON.parse(value);
}
var SqliteTables = class {
  close;
  #execute;
  constructor(execute, close) {
    this.#execute = execute;
    this.close = close;
  }
  /** Creates the tables in a new file. */
  async prepare() {
    await this.#run("PRAGMA secure_delete = ON");
    const version = await this.#number("PRAGMA user_version");
    if (version > VERSION2) throw new Unusable("a newer version of the app has written it");
    if (version < VERSION2) for (const statement of SCHEMA) await this.#run(statement);
  }
  /**
   * Notes whose file this is. A copy from another phone is emptied: it has the id of that device, and unsent messages
   * that it has probably sent since. The note changes last, so that the next start finishes an interrupted run.
   */
  async claim(phone) {
    const known = await this.value(PHONE);
    if (known === phone) return;
    if (known !== void 0) {
      await this.#run("DELETE FROM outbox");
      await this.#run("DELETE FROM entries");
      await this.#run("DELETE FROM state WHERE key NOT IN ('instance', ?)", PHONE);
    }
    await this.setValue(PHONE, phone);
  }
  async instance() {
    return await this.value("instance") ?? "";
  }
  async value(key) {
    const [row] = await this.#rows("SELECT value FROM state WHERE key = ?", key);
    return row && decode2(row.value);
  }
  setValue(key, value) {
    if (value !== void 0) return this.#run("INSERT OR REPLACE INTO state VALUES (?, coalesce(?, x''))", key, encode3(value));
    return this.#run("DELETE FROM state WHERE key = ?", key);
  }
  async values(prefix) {
    const rows = await this.#rows("SELECT * FROM state WHERE key BETWEEN ? AND ?", prefix, `${prefix}~`);
    return rows.map(({ key, value }) => [key, bytesOf2(value)]);
  }
  entries(group, from, to) {
    return this.#entries("group_id = ? AND seq BETWEEN ? AND ? ORDER BY seq", group, from, to);
  }
  changes(group, from, to) {
    return this.#entries("group_id = ? AND target BETWEEN ? AND ? ORDER BY target, seq", group, from, to);
  }
  firstSeq(group) {
    return this.#number("SELECT min(seq) FROM entries WHERE group_id = ?", group);
  }
  lastSeq(group) {
    return this.#number("SELECT max(seq) FROM entries WHERE group_id = ?", group);
  }
  newest(before, count) {
    const end2 = before ?? Number.MAX_SAFE_INTEGER;
    const start = "SELECT min(time) FROM (SELECT time FROM entries WHERE time < ? ORDER BY time DESC LIMIT ?)";
    return this.#entries(`time < ? AND time >= (${start}) ORDER BY time DESC, group_id DESC, seq DESC`, end2, end2, count);
  }
  /** The size of the file, which `auto_vacuum` keeps free of empty pages. */
  async size() {
    return await this.#number("PRAGMA page_count") * await this.#number("PRAGMA page_size");
  }
  async putEntries(rows) {
    for (let at = 0; at < rows.length; at += SQLITE_ROWS) {
      const part = rows.slice(at, at + SQLITE_ROWS);
      const values = part.flatMap(({ group, seq, time, target, recalls, bytes: bytes2 }) => [group, seq, time, target ?? null, recalls ? 1 : 0, bytes2]);
      await this.#execute(`INSERT OR REPLACE INTO entries VALUES ${part.map(() => "(?, ?, ?, ?, ?, ?)").join()}`, values);
    }
  }
  deleteEntries(group, to = Number.MAX_SAFE_INTEGER) {
    return this.#run("DELETE FROM entries WHERE group_id = ? AND seq <= ?", group, to);
  }
  deleteBefore(time) {
    return this.#run("DELETE FROM entries WHERE time < ?", time);
  }
  async deleteShare(share) {
    const count = await this.#number("SELECT count(*) FROM entries");
    if (count === 0) return false;
    await this.#run("DELETE FROM entries WHERE rowid IN (SELECT rowid FROM entries ORDER BY time LIMIT ?)", Math.ceil(count * share));
    return true;
  }
  async messages() {
    const rows = await this.#rows("SELECT * FROM outbox");
    return rows.map(({ id, place, tab, group_id, bytes: bytes2 }) => ({ id, order: place, tab, group: group_id, bytes: bytesOf2(bytes2) }));
  }
  putMessage({ id, order, tab, group, bytes: bytes2 }) {
    const update = "ON CONFLICT (id) DO UPDATE SET tab = excluded.tab, bytes = excluded.bytes";
    return this.#run(`INSERT INTO outbox VALUES (?, ?, ?, ?, ?) ${update}`, id, order, tab, group, bytes2);
  }
  deleteMessage(id) {
    return this.#run("DELETE FROM outbox WHERE id = ?", id);
  }
  /** All other tabs are earlier runs of the app. */
  async adopt(tab) {
    const orphans = (await this.messages()).filter((row) => row.tab !== tab);
    if (orphans.length > 0) await this.#run("UPDATE outbox SET tab = ?", tab);
    return orphans;
  }
  async #entries(condition, ...values) {
    const rows = await this.#rows(`SELECT * FROM entries WHERE ${condition}`, ...values);
    return rows.map(({ group_id, seq, time, target, recalls, bytes: bytes2 }) => ({
      group: group_id,
      seq,
      time: Number(time),
      bytes: bytesOf2(bytes2),
      ...target !== null && { target, recalls: recalls === 1 }
    }));
  }
  /** Returns the only column of the first row, and 0 for NULL. */
  async #number(sql, ...values) {
    const [row = {}] = await this.#rows(sql, ...values);
    return Number(Object.values(row)[0] ?? 0);
  }
  #rows(sql, ...values) {
    return this.#execute(sql, values);
  }
  async #run(sql, ...values) {
    await this.#execute(sql, values);
  }
};

// src/platform/native.ts
function end(subscription) {
  if (typeof subscription === "function") subscription();
  else subscription?.remove();
}
function nativePlatform({ appState, getRandomValues, onNetworkChange, values }) {
  return {
    carriers: ["websocket"],
    // React Native has no WebTransport, and its `fetch` has no streams
    values,
    webSocket: async () => globalThis.WebSocket,
    fillRandom: (bytes2) => void getRandomValues(bytes2),
    watch(listener) {
      const report = (state) => {
        if (state === "active" || state === "background") listener.inFront(state === "active");
      };
      const states = appState.addEventListener("change", report);
      report(appState.currentState);
      let lastNetwork;
      const networks = onNetworkChange?.(({ isConnected, type }) => {
        const network = `${isConnected} ${type}`;
        if (network !== lastNetwork && isConnected !== false) listener.check();
        lastNetwork = network;
      });
      return () => [states, networks].forEach(end);
    }
  };
}

// src/ban.ts
init_esm();
init_errors();
init_client_pb();
init_ids();
async function readBan(client, group) {
  const value = create(GetBanSchema, { group: groupIdBytes(group) });
  try {
    const { name, reason, untilMs } = await client.request({ case: "getBan", value }, "ban");
    return { name, reason, until: Number(untilMs) || void 0 };
  } catch (error) {
    if (asError(error).code === Code.NotFound) return void 0;
    throw error;
  }
}

// src/calls/call.ts
init_esm();
init_backoff();
init_emitter();
init_errors();

// src/gen/folkmoot/v1/call_channel_pb.ts
init_codegenv2();
init_calls_pb();
var file_folkmoot_v1_call_channel = /* @__PURE__ */ fileDesc("Ch5mb2xrbW9vdC92MS9jYWxsX2NoYW5uZWwucHJvdG8SC2ZvbGttb290LnYxIp0BCgtUb0ZvcndhcmRlchIqCgdzaWduYWxzGAEgASgLMhcuZm9sa21vb3QudjEuT3duU2lnbmFsc0gAEi8KCHBpY3R1cmVzGAIgASgLMhsuZm9sa21vb3QudjEuV2FudGVkUGljdHVyZXNIABIpCgZhY3Rpb24YAyABKAsyFy5mb2xrbW9vdC52MS5DYWxsQWN0aW9uSABCBgoEd2hhdCJOCgpPd25TaWduYWxzEhIKCm1pY3JvcGhvbmUYASABKAgSDgoGY2FtZXJhGAIgASgIEg4KBnNjcmVlbhgDIAEoCBIMCgRoYW5kGAQgASgIIj4KDldhbnRlZFBpY3R1cmVzEiwKCHBpY3R1cmVzGAEgAygLMhouZm9sa21vb3QudjEuV2FudGVkUGljdHVyZSI9Cg1XYW50ZWRQaWN0dXJlEgwKBHNlYXQYASABKAYSDgoGc2NyZWVuGAIgASgIEg4KBmhlaWdodBgDIAEoDSJFCgpDYWxsQWN0aW9uEikKBGtpbmQYASABKA4yGy5mb2xrbW9vdC52MS5DYWxsQWN0aW9uS2luZBIMCgRzZWF0GAIgASgGIo4BCg1Gcm9tRm9yd2FyZGVyEiUKBHZpZXcYASABKAsyFS5mb2xrbW9vdC52MS5DYWxsVmlld0gAEikKBnBsYWNlcxgCIAEoCzIXLmZvbGttb290LnYxLkNhbGxQbGFjZXNIABIjCgNlbmQYAyABKA4yFC5mb2xrbW9vdC52MS5TZWF0RW5kSABCBgoEd2hhdCJ1CghDYWxsVmlldxInCgZwZW9wbGUYASADKAsyFy5mb2xrbW9vdC52MS5DYWxsUGVyc29uEg0KBXNlYXRzGAIgASgNEhAKCG1heV9zZW5kGAMgASgIEhAKCGlzX2FkbWluGAQgASgIEg0KBW11dGVkGAUgASgNIl8KCkNhbGxQbGFjZXMSJgoGcGxhY2VzGAEgAygLMhYuZm9sa21vb3QudjEuQ2FsbFBsYWNlEhAKCHNwZWFraW5nGAIgAygGEhcKD2xhY2tzX2JhbmR3aWR0aBgDIAEoCCI2CglDYWxsUGxhY2USCwoDbWlkGAEgASgJEgwKBHNlYXQYAiABKAYSDgoGc2NyZWVuGAMgASgIKqABCg5DYWxsQWN0aW9uS2luZBIgChxDQUxMX0FDVElPTl9LSU5EX1VOU1BFQ0lGSUVEEAASGgoWQ0FMTF9BQ1RJT05fS0lORF9MRUFWRRABEhkKFUNBTExfQUNUSU9OX0tJTkRfTVVURRACEhsKF0NBTExfQUNUSU9OX0tJTkRfUkVNT1ZFEAMSGAoUQ0FMTF9BQ1RJT05fS0lORF9FTkQQBCpmCgdTZWF0RW5kEhgKFFNFQVRfRU5EX1VOU1BFQ0lGSUVEEAASFwoTU0VBVF9FTkRfQ0FMTF9FTkRFRBABEhQKEFNFQVRfRU5EX1JFTU9WRUQQAhISCg5TRUFUX0VORF9NT1ZFRBADYgZwcm90bzM", [file_folkmoot_v1_calls]);
var ToForwarderSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_call_channel, 0);
var FromForwarderSchema = /* @__PURE__ */ messageDesc(file_folkmoot_v1_call_channel, 5);

// src/calls/call.ts
init_calls_pb();
init_ids();

// src/calls/link.ts
init_esm();

// src/calls/answer.ts
init_errors();
var DIRECTION = /^a=(sendonly|recvonly|sendrecv|inactive)/i;
var sectionsOf = (sdp) => sdp.split(/\r?\n(?=m=)/).map((section) => section.split(/\r?\n/));
function safeAnswer(offer, answer) {
  const [asked, given] = [sectionsOf(offer), sectionsOf(answer)];
  if (given.length !== asked.length || /\r(?!\n)|\0/.test(answer))
    throw protocolError("its answer does not suit the offer of the call");
  const safe = given.flatMap((lines, at) => {
    const isVoice = asked[at]?.[0]?.startsWith("m=audio ") && asked[at].includes("a=recvonly");
    if (!isVoice) return lines;
    if (lines.filter((line) => DIRECTION.test(line)).join() !== "a=sendonly")
      throw protocolError("its answer does not use each place for a voice");
    return lines.filter((line) => !/^a=ssrc/i.test(line));
  });
  return safe.join("\r\n");
}

// src/calls/offer.ts
var CODEC = /^a=rtpmap:(\d+) (?:opus|VP8)\//i;
var REPEATS = /^a=fmtp:(\d+) apt=(\d+)/;
var ABOUT_CODEC = /^a=(?:rtpmap|fmtp|rtcp-fb):(\d+) /;
function withOurCodecs(lines) {
  const [head = "", ...rest] = lines;
  if (!/^m=(audio|video) /.test(head)) return [...lines];
  const kept = new Set(rest.flatMap((line) => CODEC.exec(line)?.[1] ?? []));
  for (const line of rest) {
    const [, repeats, original = ""] = REPEATS.exec(line) ?? [];
    if (repeats !== void 0 && kept.has(original)) kept.add(repeats);
  }
  const isKept = (line) => {
    const codec = ABOUT_CODEC.exec(line)?.[1];
    return codec === void 0 || kept.has(codec);
  };
  const words = head.split(" ").filter((word, at) => at < 3 || kept.has(word));
  return [words.join(" "), ...rest.filter(isKept)];
}
function shortOffer(sdp) {
  const sections = sdp.split(/^(?=m=)/m).map((section) => section.split(/\r?\n/).filter((line) => line !== ""));
  const lines = sections.flatMap(withOurCodecs).filter((line) => !/^a=(candidate:|end-of-candidates)/.test(line));
  return `${lines.join("\r\n")}\r
`;
}

// src/calls/link.ts
var VOICES = 4;
var PICTURES_MAX = 16;
var DISCONNECTED_MS = 3e3;
var SOURCES = [
  ["microphone", "audio"],
  [
    "camera",
    "video",
    [
      { rid: "l", scaleResolutionDownBy: 4, maxBitrate: 15e4 },
      { rid: "m", scaleResolutionDownBy: 2, maxBitrate: 5e5 },
      { rid: "h", scaleResolutionDownBy: 1, maxBitrate: 13e5 }
    ]
  ],
  ["screen", "video", [{ maxBitrate: 15e5 }]],
  ["screenSound", "audio"]
];
var ONE_LAYER = [{ scaleResolutionDownBy: 2, maxBitrate: 5e5 }];
var BREAKS_SEALED_LAYERS = /\b(?:Version\/|(?:iPhone|CPU) OS )(?:1[56][._]|17[._][01](?!\d))/;
var Link = class {
  /** Resolves when the connection is broken or closed. */
  closed;
  #peer;
  #channel;
  #senders = /* @__PURE__ */ new Map();
  #places = [];
  #isSealed;
  #finish = () => {
  };
  #isClosed = false;
  #deadline;
  #interrupted;
  /** Throws if the platform has no WebRTC. With a `sealer`, no frame passes in either direction without it. */
  constructor(options, hooks, sealer) {
    const Peer = options.RTCPeerConnection ?? globalThis.RTCPeerConnection;
    if (Peer === void 0) throw new TypeError("calls need WebRTC: pass the option `RTCPeerConnection`");
    this.closed = new Promise((resolve) => {
      this.#finish = resolve;
    });
    const peer = new Peer({ bundlePolicy: "max-bundle" });
    this.#peer = peer;
    this.#isSealed = sealer !== void 0;
    const attach = (end2, purpose) => {
      try {
        sealer?.attach(end2, purpose);
      } catch (error) {
        peer.close();
        throw error;
      }
    };
    const hasOneLayer = this.#isSealed && BREAKS_SEALED_LAYERS.test(globalThis.navigator?.userAgent ?? "");
    for (const [source, kind, layers] of SOURCES) {
      const sendEncodings = source === "camera" && hasOneLayer ? ONE_LAYER : layers;
      const { sender } = peer.addTransceiver(kind, { direction: "sendonly", ...sendEncodings && { sendEncodings } });
      attach(sender, source);
      this.#senders.set(source, sender);
    }
    const pictures = Math.min(options.pictures ?? PICTURES_MAX, PICTURES_MAX);
    for (let at = 0; at < VOICES + pictures; at++) {
      const place = peer.addTransceiver(at < VOICES ? "audio" : "video", { direction: "recvonly" });
      attach(place.receiver, at < VOICES ? "voice" : "picture");
      this.#places.push(place);
    }
    this.#channel = peer.createDataChannel("call", { negotiated: true, id: 0 });
    this.#channel.binaryType = "arraybuffer";
    this.#channel.addEventListener("open", () => {
      clearTimeout(this.#deadline);
      if (!this.#isClosed) hooks.opened();
    });
    this.#channel.addEventListener("message", ({ data }) => {
      if (!this.#isClosed) hooks.heard(fromBinary(FromForwarderSchema, new Uint8Array(data)).what);
    });
    this.#channel.addEventListener("close", () => this.close());
    peer.addEventListener("connectionstatechange", () => {
      clearTimeout(this.#interrupted);
      if (peer.connectionState === "failed" || peer.connectionState === "closed") this.close();
      if (peer.connectionState === "disconnected") this.#interrupted = setTimeout(() => this.close(), DISCONNECTED_MS);
    });
  }
  /** The tracks in which the voices arrive. */
  get sounds() {
    return this.#places.slice(0, VOICES).map(({ receiver }) => receiver.track);
  }
  /** The receiving track with this mid. */
  track(mid) {
    return this.#places.find((place) => place.mid === mid)?.receiver.track;
  }
  /**
   * Gives `join` the offer, and begins to connect to its seat. The connection closes unless it is open `withinMs` later.
   * `only` restricts the way: UDP, or the relay on the port of HTTPS.
   */
  async connect(join, withinMs, only) {
    const peer = this.#peer;
    const offer = await this.#unlessClosed(peer.createOffer());
    if (offer === void 0 || this.#isClosed) return;
    const { answer, relayUrl, relayUser, relayPassword } = await join(shortOffer(offer.sdp ?? ""));
    if (this.#isClosed) return;
    const sdp = this.#isSealed ? safeAnswer(offer.sdp ?? "", answer) : answer;
    this.#deadline = setTimeout(() => this.close(), withinMs);
    const hasRelay = relayUrl !== "" && only !== "udp";
    peer.setConfiguration({
      bundlePolicy: "max-bundle",
      iceServers: hasRelay ? [{ urls: relayUrl, username: relayUser, credential: relayPassword }] : [],
      iceTransportPolicy: only === "relay" ? "relay" : "all"
    });
    await this.#unlessClosed(peer.setLocalDescription(offer));
    if (!this.#isClosed) await this.#unlessClosed(peer.setRemoteDescription({ type: "answer", sdp }));
  }
  /** The promises of a closed connection never settle. */
  #unlessClosed(step) {
    return Promise.race([step, this.closed.then(() => void 0)]);
  }
  send(tracks) {
    if (this.#isClosed) return;
    for (const [source, sender] of this.#senders) sender.replaceTrack(tracks[source] ?? null).catch(() => this.close());
  }
  /** Returns whether the message is on its way. */
  say(what) {
    if (this.#isClosed || this.#channel.readyState !== "open") return false;
    this.#channel.send(toBinary(ToForwarderSchema, create(ToForwarderSchema, { what })));
    return true;
  }
  close() {
    if (this.#isClosed) return;
    this.#isClosed = true;
    clearTimeout(this.#deadline);
    clearTimeout(this.#interrupted);
    this.#peer.close();
    this.#finish();
  }
};

// src/calls/read.ts
init_ids();
init_summary();
function personOf({ seat, user, name, microphone, camera, screen, hand, reconnecting }) {
  return { seat, user: userIdText(user), name, microphone, camera, screen, hand, reconnecting };
}
async function readCall(client, group) {
  const value = { $typeName: "folkmoot.v1.GetCall", group: groupIdBytes(group) };
  const { call, people, seats, ringMs, caller, callerName } = await client.request({ case: "getCall", value }, "call");
  if (call === void 0) return void 0;
  return {
    ...{ group, seq: Number(call.seq), camera: call.camera, people: people.map(personOf), seats },
    ...{ ringMs, caller: caller.length === 0 ? "" : userIdText(caller), callerName },
    ...call.rangSeq > 0n && { rangSeq: Number(call.rangSeq) }
  };
}
async function readCallSummary(client, group, seq) {
  const range = { from: BigInt(seq), to: BigInt(seq) };
  const value = { $typeName: "folkmoot.v1.GetResponses", group: groupIdBytes(group), ...range };
  const [message] = (await client.request({ case: "getResponses", value }, "responses")).messages;
  const told = message?.reactions?.call;
  return told && summaryOf(told, message?.own?.ringAnswer);
}

// src/calls/requests.ts
init_esm();
init_backoff();
init_errors();
init_calls_pb();
init_ids();

// src/calls/sealer.ts
init_errors();
var keysOf = async (client) => (await client.encryption()).calls;
async function checkSealing(client, group) {
  if (!("RTCRtpScriptTransform" in globalThis))
    throw encryptionError("cannot_seal", "this browser cannot encrypt calls: it has no RTCRtpScriptTransform");
  await (await keysOf(client)).check(group);
}
var Sealer = class _Sealer {
  /** False: the own frames are dropped, because the key is not there yet, or a former member has it. */
  sends = false;
  #worker;
  #stop = () => {
  };
  constructor(worker) {
    this.#worker = worker;
  }
  /** Resolves when the worker runs. The key follows. */
  static async start(client, group, seq, hooks) {
    await checkSealing(client, group);
    const calls = await keysOf(client);
    client.group(group);
    const worker = await calls.startWorker();
    const sealer = new _Sealer(worker);
    const watch = calls.watch(group, seq, {
      key: (key) => {
        worker.postMessage(key);
        if (sealer.sends === key.sends) return;
        sealer.sends = key.sends;
        hooks.changed();
      },
      failed: hooks.failed
    });
    sealer.#stop = () => watch.stop();
    worker.onmessage = ({ data }) => data === "lacksKey" && watch.look();
    worker.onerror = ({ message }) => hooks.failed(encryptionError("cannot_seal", `cannot encrypt the call: ${message}`));
    return sealer;
  }
  /** Call it right after `addTransceiver`: a browser passes the frames of a track without a transform as they are. */
  attach(end2, purpose) {
    if (!("transform" in end2))
      throw encryptionError("cannot_seal", "this WebRTC library cannot encrypt calls: its tracks have no `transform`");
    end2.transform = new RTCRtpScriptTransform(this.#worker, { purpose });
  }
  close() {
    this.#stop();
    this.#worker.terminate();
  }
};

// src/calls/requests.ts
var ATTEMPTS = 5;
var BRIEF = [Code.Busy, Code.Unavailable, Code.Deadline, LocalCode.Disconnected];
async function insist(work, random) {
  for (let attempt2 = 1; ; attempt2++) {
    try {
      return await work();
    } catch (error) {
      if (attempt2 === ATTEMPTS || !BRIEF.includes(asError(error).code)) throw error;
      await new Promise((resolve) => setTimeout(resolve, fullJitter(attempt2, random)));
    }
  }
}
async function answerRing(client, group, seq, accept, busy = false) {
  const seals = accept && isEncrypted(group);
  const value = create(AnswerRingSchema, { group: groupIdBytes(group), seq: BigInt(seq), accept, seals, busy });
  try {
    if (seals) await insist(() => checkSealing(client, group));
    await insist(() => client.request({ case: "answerRing", value }, "ok"));
    return true;
  } catch (error) {
    const { code } = asError(error);
    if (code === Code.AlreadyExists || code === Code.TargetNotFound) return false;
    throw error;
  }
}
async function serverStamp(client, random) {
  const ping = { $typeName: "folkmoot.v1.Ping" };
  return (await insist(() => client.request({ case: "ping", value: ping }, "pong"), random)).stamp;
}
async function ringInto(client, group, seq, users) {
  const clientMsgId = newClientMsgId(await serverStamp(client));
  const wanted = { group: groupIdBytes(group), running: BigInt(seq), ring: users.map(userIdBytes), clientMsgId };
  await insist(() => client.request({ case: "startCall", value: create(StartCallSchema, wanted) }, "sent"));
}
async function startCall(client, group, { camera = false, ring = [], signal }, random) {
  const checkWanted = () => {
    if (signal?.aborted) throw closedError("the caller has hung up");
  };
  if (isEncrypted(group)) await insist(() => checkSealing(client, group), random);
  const stamp = await serverStamp(client, random);
  const wanted = { group: groupIdBytes(group), camera, ring: ring.map(userIdBytes) };
  let clientMsgId = newClientMsgId(stamp);
  return insist(async () => {
    checkWanted();
    try {
      const value = create(StartCallSchema, { ...wanted, clientMsgId });
      return Number((await client.request({ case: "startCall", value }, "sent")).seq);
    } catch (error) {
      if (asError(error).code !== Code.AlreadyExists) throw error;
    }
    clientMsgId = newClientMsgId(stamp);
    const running = await readCall(client, group);
    if (running === void 0) throw FolkmootError.of(Code.Unavailable);
    checkWanted();
    await answerRing(client, group, running.seq, true);
    return running.seq;
  }, random);
}

// src/calls/call.ts
var CONNECT_MS = 15e3;
var FIRST_MS = 2e4;
var RECONNECT_MS = 6e4;
var BACKOFF_STEPS = 5;
var PULSE_MS = 1e3;
var RENEW_MS = 5e3;
var GOODBYE_MS = 500;
var SHUT_OUT = [Code.Forbidden, Code.Banned, Code.NotFound];
var Call = class _Call extends Emitter {
  /** Text of the group's id. */
  group;
  /** Seq of the call's message. */
  seq;
  /** The conversation is encrypted, so only the devices of its members hear and see the call. */
  isSealed;
  state = "connecting";
  end;
  /** Why a node has refused this device, or why the last attempt to connect has failed. */
  error;
  /** Names this device among `people`; 0 until a node has answered. */
  seat = 0n;
  /** At most 100, in the order in which they came: this device, all who send or have raised a hand, and then others. */
  people = [];
  /** Number of devices in the call. */
  seats = 0;
  /** The seats that speak, the loudest first. */
  speaking = [];
  /**
   * False: this device only listens, by the rights of the user or because 50 others talk. Your tracks pass again
   * afterwards, unless you have removed them.
   */
  maySend = true;
  isAdmin = false;
  /** A wanted picture has stopped, so that the voices stay. */
  lacksBandwidth = false;
  hand = false;
  /** The voices of the others, and the sound of their screens. Play all of them. Each connection has new ones. */
  sounds = [];
  #client;
  #options;
  #listeners;
  #tracks;
  #link;
  #sealer;
  #places = [];
  #wanted;
  /** How often an admin has muted this seat. */
  #mutes = 0;
  /** When the call was last known to be connected. */
  #connectedAt = Date.now();
  /** When to show the node the token of a new session: a seat ends a minute after an application's token. */
  #renewAt = Infinity;
  #wake = () => {
  };
  constructor(client, group, seq, options) {
    super();
    this.group = group;
    this.seq = seq;
    this.isSealed = isEncrypted(group);
    this.#client = client;
    this.#options = options;
    this.#tracks = options.tracks ?? {};
    const leave = () => this.leave();
    const pulse = setInterval(() => this.#pulse(), PULSE_MS);
    globalThis.addEventListener?.("pagehide", leave);
    this.#listeners = [
      client.on("state", (state) => state === "closed" && leave()),
      client.on("welcome", () => {
        if (this.state === "connected") this.#renew();
        else this.#renewAt = 0;
        this.#wake();
      }),
      () => globalThis.removeEventListener?.("pagehide", leave),
      () => clearInterval(pulse)
    ];
    queueMicrotask(() => void this.#run());
  }
  /**
   * Begins a call and joins it. If one is running in the group, it joins that. Get the microphone first, so that nobody
   * is rung by a caller who cannot talk. Rejects like a message. In an encrypted conversation, the name of the error can
   * also be `cannot_seal`, if the browser is too old, or the `access` of its keys.
   */
  static async start(client, group, options = {}) {
    const seq = await startCall(client, group, options, options.random);
    return new _Call(client, group, seq, { ...options, hasAccepted: true });
  }
  /** Joins the call of this message. If that fails, the call ends, and `end` says why. */
  static join(client, { group, seq }, options = {}) {
    return new _Call(client, group, seq, options);
  }
  /** A sealed call sends nothing at the moment: it waits for its first key, or for one that a former member lacks. */
  get waitsForKey() {
    return this.isSealed && this.#sealer?.sends !== true;
  }
  /** The camera or the screen of a seat, while it arrives. The same track can later show somebody else. */
  picture(seat, screen = false) {
    return this.#places.filter((place) => place.seat === seat && place.screen === screen).map(({ mid }) => this.#link?.track(mid)).find((track) => track?.kind === "video");
  }
  /** Sends another track. Without one, the source is off, and the others see that. */
  send(source, track) {
    if (this.#tracks[source] === track) return;
    this.#tracks = { ...this.#tracks, [source]: track };
    this.#sendOwn();
  }
  /** Rings at most 50 members into this call, unless they have answered it before. Rejects like `start`. */
  ring(users) {
    return ringInto(this.#client, this.group, this.seq, users);
  }
  raiseHand(isRaised) {
    this.hand = isRaised;
    this.#sendOwn();
    this.emit("change", this);
  }
  /** Says which pictures you show, the most important one first. Others do not arrive. Until then, the node chooses. */
  want(pictures) {
    const text = (list) => list?.map((one) => [one.seat, one.screen, one.height]).join();
    const wanted = pictures.map(({ seat, screen, height }) => ({ seat, screen, height: Math.round(height) }));
    if (text(wanted) === text(this.#wanted)) return;
    this.#wanted = wanted;
    this.#sendWanted();
  }
  /** Turns a microphone off. This and the next two are for admins, against lower roles, and need the state `connected`. */
  mute(seat) {
    this.#act(2 /* MUTE */, seat);
  }
  /** Removes a person with all devices. They cannot return to this call. */
  remove(seat) {
    this.#act(3 /* REMOVE */, seat);
  }
  endForAll() {
    this.#act(4 /* END */);
  }
  /** Hangs up. A direct call then ends, and another one with its last person. */
  leave() {
    this.#giveUp("left");
  }
  #act(kind, seat = 0n) {
    return this.#link?.say({ case: "action", value: { kind, seat } }) ?? false;
  }
  #sendOwn() {
    if (this.end !== void 0) return;
    const { microphone, camera, screen } = this.#tracks;
    this.#link?.send(this.maySend ? this.#tracks : {});
    const value = { microphone: !!microphone, camera: !!camera, screen: !!screen, hand: this.hand };
    this.#link?.say({ case: "signals", value });
  }
  #sendWanted() {
    if (this.#wanted !== void 0) this.#link?.say({ case: "pictures", value: { pictures: [...this.#wanted] } });
  }
  /** Who opens a laptop after an hour must not return to the call of before. So after a sleep, only a message counts. */
  #pulse() {
    if (this.state === "connected" && Date.now() - this.#connectedAt < RECONNECT_MS) this.#connectedAt = Date.now();
    if (this.state === "connected" && Date.now() >= this.#renewAt) this.#renew();
  }
  #renew() {
    this.#renewAt = Infinity;
    const value = create(JoinCallSchema, { ...this.#name(), seat: this.seat, seals: this.isSealed });
    this.#client.request({ case: "joinCall", value }, "callSeat").catch((error) => {
      if (asError(error).temporary) this.#renewAt = Math.min(this.#renewAt, Date.now() + RENEW_MS);
    });
  }
  async #run() {
    for (let failures = 0; this.end === void 0; failures++) {
      await this.#attempt();
      if (this.state === "connected") {
        failures = 0;
        this.#places = [];
        this.speaking = [];
        this.#set("reconnecting");
      }
      if (this.end !== void 0 || this.#endsByError()) return;
      const backoff = fullJitter(Math.min(failures, BACKOFF_STEPS), this.#options.random);
      await this.#sleep(Math.min(Math.max(this.error?.retryAfterMs ?? 0, backoff), FIRST_MS));
      const isFirst = this.state === "connecting";
      if (Date.now() - this.#connectedAt < (isFirst ? FIRST_MS : RECONNECT_MS)) continue;
      this.#giveUp(!isFirst ? "lost" : this.error === void 0 ? "unreachable" : "refused");
    }
  }
  #sleep(ms) {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, ms);
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
  /** Connects, and resolves when that connection has ended. */
  async #attempt() {
    this.error = void 0;
    this.#link = void 0;
    try {
      if (this.isSealed) this.#sealer ??= await this.#startSealer();
      if (this.isSealed && this.end !== void 0) return this.#sealer?.close();
      const hooks = { opened: () => this.#opened(link2), heard: (what) => this.#hear(what) };
      const link2 = new Link(this.#options, hooks, this.#sealer);
      this.#link = link2;
      await link2.connect((offer) => this.#join(offer), CONNECT_MS);
      await link2.closed;
    } catch (error) {
      this.error = asError(error);
      this.#link?.close();
    }
  }
  /** One for all connections, so that it knows the frames that it has opened before. */
  #startSealer() {
    return Sealer.start(this.#client, this.group, this.seq, {
      changed: () => this.emit("change", this),
      failed: (error) => {
        this.error = error;
        this.#giveUp(SHUT_OUT.includes(error.code) ? "removed" : "refused");
      }
    });
  }
  #endsByError() {
    if (this.error === void 0 || this.error.temporary) return false;
    const isShutOut = SHUT_OUT.includes(this.error.code);
    if (this.error.code === Code.TargetNotFound) this.#finish("over");
    else this.#giveUp(isShutOut && this.state === "reconnecting" ? "removed" : "refused");
    return true;
  }
  async #join(offer) {
    this.#renewAt = Infinity;
    const value = create(JoinCallSchema, { ...this.#name(), offer, seat: this.seat, seals: this.isSealed });
    const given = await this.#client.request({ case: "joinCall", value }, "callSeat");
    if (given.seat !== this.seat) this.#mutes = 0;
    this.seat = given.seat;
    if (this.end !== void 0) this.#freeSeat();
    return given;
  }
  #name() {
    return { group: groupIdBytes(this.group), seq: BigInt(this.seq) };
  }
  #opened(link2) {
    if (Date.now() - this.#connectedAt > RECONNECT_MS + 2 * CONNECT_MS) this.#giveUp("lost");
    if (this.end !== void 0) return;
    this.#connectedAt = Date.now();
    this.sounds = link2.sounds;
    this.#sendOwn();
    this.#sendWanted();
    this.#set("connected");
  }
  #hear(what) {
    if (this.end !== void 0) return;
    this.#connectedAt = Date.now();
    if (what.case === "view") this.#takeView(what.value);
    if (what.case === "places") {
      this.#places = what.value.places;
      this.speaking = what.value.speaking;
      this.lacksBandwidth = what.value.lacksBandwidth;
    }
    if (what.case !== "end") this.emit("change", this);
    else if (what.value === 1 /* CALL_ENDED */) this.#finish("over");
    else if (what.value === 2 /* REMOVED */) this.#finish("removed");
    else this.#link?.close();
  }
  #takeView({ people, seats, maySend, isAdmin, muted }) {
    const [isMuted, hasOtherRight] = [muted > this.#mutes, maySend !== this.maySend];
    this.people = people.map(personOf);
    this.seats = seats;
    this.maySend = maySend;
    this.isAdmin = isAdmin;
    this.#mutes = muted;
    if (isMuted) this.#tracks = { ...this.#tracks, microphone: void 0 };
    if (isMuted || hasOtherRight) this.#sendOwn();
    if (isMuted) this.emit("muted", void 0);
  }
  /** Says goodbye in both ways: either may be broken, and only the data channel works while a page closes. */
  #giveUp(why) {
    if (this.end !== void 0) return;
    this.#finish(why, this.#act(1 /* LEAVE */));
    if (this.seat !== 0n || this.#options.hasAccepted) this.#freeSeat();
  }
  #freeSeat() {
    const value = create(LeaveCallSchema, { ...this.#name(), seat: this.seat });
    this.#client.request({ case: "leaveCall", value }, "ok").catch(() => {
    });
  }
  #finish(why, hasGoodbye = false) {
    if (this.end !== void 0) return;
    const link2 = this.#link;
    link2?.send({});
    if (hasGoodbye) setTimeout(() => link2?.close(), GOODBYE_MS);
    else link2?.close();
    this.#sealer?.close();
    for (const remove of this.#listeners) remove();
    this.end = why;
    this.sounds = [];
    this.#places = [];
    this.#wake();
    this.#set("ended");
  }
  #set(state) {
    this.state = state;
    this.emit("change", this);
  }
};

// src/calls/network_test.ts
init_esm();
init_calls_pb();
var WITHIN_MS = 8e3;
async function isOpen(client, options, only) {
  let hasOpened = false;
  const opened2 = () => {
    hasOpened = true;
    link2.say({ case: "action", value: { kind: 1 /* LEAVE */ } });
    link2.close();
  };
  const link2 = new Link({ ...options, pictures: 0 }, { opened: opened2, heard: () => {
  } });
  const join = (offer) => client.request({ case: "joinCall", value: create(JoinCallSchema, { offer }) }, "callSeat");
  try {
    await link2.connect(join, WITHIN_MS, only);
    await link2.closed;
    return hasOpened;
  } finally {
    link2.close();
  }
}
async function testCalls(client, options = {}) {
  if (await isOpen(client, options, "udp")) return "udp";
  return await isOpen(client, options, "relay") ? "relay" : "closed";
}

// src/calls/rings.ts
init_emitter();
init_errors();
init_ids();
var FRESH_MS2 = 6e4;
var LOOK_MS2 = 500;
var RETRY_MS2 = [500, 2e3, 5e3];
var Rings = class extends Emitter {
  #client;
  #open;
  #ringing = /* @__PURE__ */ new Map();
  /**
   * By group: the last call whose ring has ended, and when. A slow answer of a node must not begin it again. It counts
   * only while it is fresh, because a restored backup gives seqs out again.
   */
  #ended = /* @__PURE__ */ new Map();
  /** The groups about which this session was asked since their last mention. */
  #asked = /* @__PURE__ */ new Set();
  /** The groups with a mention that the list of conversations does not show yet, with the head that it has for them. */
  #bumped = /* @__PURE__ */ new Map();
  #listeners;
  #list = [];
  #isClosed = false;
  constructor(client, { open = (group) => client.group(group) } = {}) {
    super();
    this.#client = client;
    this.#open = open;
    this.#listeners = [
      client.on("bump", ({ group, mentioned }) => mentioned && this.#takeMention(group)),
      client.on("called", ({ group, time }) => this.#isFresh(time) && this.check(group)),
      client.on("welcome", () => {
        this.#asked.clear();
        for (const group of this.#ringing.keys()) this.check(group);
        this.#checkMentioned();
      }),
      client.on("state", (state) => (state === "closed" || state === "refused") && this.close()),
      client.conversations.on("change", () => this.#checkMentioned())
    ];
    this.#checkMentioned();
  }
  /** The calls that ring now, the oldest first. */
  get list() {
    return this.#list;
  }
  /** Asks whether a group rings. Call it when you learn of a call in another way, such as by a push notification. */
  check(group) {
    void this.#ask(group);
  }
  /**
   * Ends the ring on all devices of the user. Call it before you ask for the microphone, and then `Call.join`. Resolves
   * with false if the call has ended, or another device was first. If this device cannot seal the calls of an encrypted
   * conversation, it rejects as `Call.start` does, and the other devices ring on.
   */
  accept(call) {
    return this.#answer(call, true);
  }
  /** Ends the ring on all devices of the user, and a direct call with it. `busy` tells its caller that the user is in another one. */
  async decline(call, { busy = false } = {}) {
    await this.#answer(call, false, busy);
  }
  /** Ends the ring only here. The caller does not notice. */
  ignore({ group, seq, rangSeq }) {
    const ringing = this.#ringing.get(group);
    if (ringing !== void 0 && ringing.call.seq !== seq) return;
    this.#ended.set(group, { seq, rangSeq: ringing?.call.rangSeq ?? rangSeq, time: this.#client.now() });
    if (ringing === void 0) return;
    ringing.stop();
    this.#ringing.delete(group);
    this.#tell();
  }
  close() {
    this.#isClosed = true;
    for (const remove of this.#listeners) remove();
    for (const call of this.#list) this.ignore(call);
  }
  /** If the answer fails, the caller still waits: so the ring returns. */
  async #answer(call, accept, busy = false) {
    this.ignore(call);
    try {
      return await answerRing(this.#client, call.group, call.seq, accept, busy);
    } catch (error) {
      if (asError(error).temporary) {
        this.#ended.delete(call.group);
        this.check(call.group);
      }
      throw error;
    }
  }
  #isFresh(time) {
    return this.#client.now() - time < FRESH_MS2;
  }
  /** A mention of all in a huge group must not make all members ask. Only the list tells it from one by name. */
  #takeMention(group) {
    if (isDirect(group)) {
      this.check(group);
      return;
    }
    this.#asked.delete(group);
    this.#bumped.set(group, this.#client.conversations.list.find((one) => one.group === group)?.headSeq ?? 0);
  }
  /** Also finds the calls that began before this session, which no push reports. */
  #checkMentioned() {
    for (const { group, mentions, mentionsAll, headSeq = 0, changedAt = 0 } of this.#client.conversations.list) {
      const isBumped = headSeq > (this.#bumped.get(group) ?? headSeq);
      if (isBumped) this.#bumped.delete(group);
      const mayRing = mentions > 0 || isBumped && !mentionsAll;
      if (mayRing && !this.#asked.has(group) && this.#isFresh(changedAt)) this.check(group);
    }
  }
  async #ask(group) {
    for (const wait of [...RETRY_MS2, void 0]) {
      if (this.#isClosed || this.#client.welcome?.calls !== true) return;
      this.#asked.add(group);
      const [askedAt, before] = [Date.now(), this.#ringing.get(group)?.call];
      try {
        const call = await readCall(this.#client, group);
        if (before !== void 0 && (call?.seq !== before.seq || call.ringMs === 0)) this.ignore(before);
        if (call !== void 0) this.#ring(call, askedAt + call.ringMs);
        return;
      } catch (error) {
        if (wait === void 0 || !asError(error).temporary) return;
        await new Promise((resolve) => setTimeout(resolve, wait));
      }
    }
  }
  #ring(call, until) {
    const known = this.#ringing.get(call.group)?.call;
    const ended = this.#ended.get(call.group);
    const hasRung = ended?.seq === call.seq && (ended.rangSeq ?? 0) >= (call.rangSeq ?? 0) && this.#isFresh(ended.time);
    const isOld = hasRung || call.seq <= (known?.seq ?? 0);
    if (this.#isClosed || isOld || Date.now() >= until) return;
    if (known !== void 0) this.ignore(known);
    const group = this.#open(call.group);
    const isOver = () => {
      const { recalled, call: summary } = group.view.get(call.seq) ?? {};
      return Date.now() >= until || Boolean(recalled || summary?.endedAt || summary?.own);
    };
    if (isOver()) return;
    const look = () => void (isOver() && this.ignore(call));
    const timer = setInterval(look, LOOK_MS2);
    const listeners = [group.view.on("change", look), group.on("lost", (why) => why && this.ignore(call))];
    const stop = () => {
      clearInterval(timer);
      for (const remove of listeners) remove();
    };
    this.#ringing.set(call.group, { call, stop });
    this.#tell();
  }
  #tell() {
    this.#list = [...this.#ringing.values()].map(({ call }) => call);
    this.emit("change", this.#list);
  }
};

// src/directory.ts
init_esm();
init_team_pb();
init_ids();
var pictureOf = ({ picture }) => picture.length === 0 ? void 0 : objectIdText(picture);
var Directory = class {
  #client;
  constructor(client) {
    this.#client = client;
  }
  /** Lists the colleagues, also this user. Guests, disabled and unlisted people are left out. */
  people(query = {}) {
    return this.#read(false, query, (entry) => {
      const { id, name, status } = entry;
      return { user: userIdText(id), name, picture: pictureOf(entry), status };
    });
  }
  /** Lists the groups that every colleague can join. */
  groups(query = {}) {
    return this.#read(true, query, (entry) => {
      const { id, name, topic, members } = entry;
      return { group: groupIdText(id), name, picture: pictureOf(entry), topic, members };
    });
  }
  async #read(groups, { search: search2 = "", page = new Uint8Array(), limit = 0 }, convert) {
    const value = create(GetDirectorySchema, { groups, search: search2, page, limit });
    const { entries, next, total } = await this.#client.request({ case: "getDirectory", value }, "directory");
    return { entries: entries.map(convert), next: next.length === 0 ? void 0 : next, total };
  }
};

// src/history_window.ts
init_esm();
init_emitter();
init_entry();
init_errors();
init_expiry();
init_client_pb();
init_responses_pb();
init_ids();
init_limits();
init_view();
var HistoryWindow = class _HistoryWindow extends Emitter {
  #client;
  #group;
  #view = new View();
  #expiring;
  #ends;
  #first;
  #last;
  #isClosed = false;
  #loading = Promise.resolve();
  /** The first seqs of the pages whose reactions and replies are asked for again. */
  #outdated = /* @__PURE__ */ new Set();
  #timer;
  #joined;
  /** Reads the messages around a seq before `group.entries`. Rejects with a FolkmootError. */
  static async open(client, group, seq) {
    const opened2 = new _HistoryWindow(client, group, Math.max(1, seq - MESSAGES_AT_ONCE / 2));
    try {
      await opened2.loadNewer();
      return opened2;
    } catch (error) {
      opened2.close();
      throw error;
    }
  }
  constructor(client, group, first) {
    super();
    this.#client = client;
    this.#group = group;
    this.#first = first;
    this.#last = first - 1;
    this.#expiring = {
      id: group.id,
      store: void 0,
      now: () => client.now(),
      entries: () => this.#view.messages.map(({ entry }) => entry),
      drop: (seqs2) => this.#view.drop(seqs2)
    };
    this.#ends = [
      group.view.link(this.#view),
      this.#view.on("change", () => this.emit("change", void 0)),
      group.on("entries", (entries) => this.#follow(entries)),
      group.on("reset", () => this.close()),
      // the client has missed changes
      // Nobody repeats the pushes that were missed without a connection.
      client.on("welcome", () => {
        for (let seq = this.#first; seq <= this.#last; seq++) this.#outdate(seq);
      })
    ];
  }
  get first() {
    return this.#first;
  }
  get last() {
    return this.#last;
  }
  get hasOlder() {
    return this.#first > this.#group.bounds()[0];
  }
  /** Whether entries are missing between the window and `group.entries`. */
  get hasNewer() {
    return this.#last + 1 < this.#liveFrom;
  }
  /** Oldest first. Unless `hasNewer`, those of `group.view` follow. */
  get messages() {
    const [own, live] = [this.#view.messages, this.#group.view.messages];
    if (this.hasNewer) return own;
    if (this.#joined?.own !== own || this.#joined.live !== live) {
      this.#joined = { own, live, all: [...own.filter(({ seq }) => seq < this.#liveFrom), ...live] };
    }
    return this.#joined.all;
  }
  /** Adds up to 100 entries at the start. Rejects with a FolkmootError. */
  loadOlder() {
    return this.#load(() => [Math.max(1, this.#first - MESSAGES_AT_ONCE), this.#first - 1]);
  }
  /** The same at the end. */
  loadNewer() {
    return this.#load(() => [this.#last + 1, Math.min(this.#last + MESSAGES_AT_ONCE, this.#liveFrom - 1)]);
  }
  close() {
    this.#isClosed = true;
    for (const end2 of this.#ends) end2();
    clearTimeout(this.#timer);
    this.#view.restart();
    this.#expire();
  }
  get #liveFrom() {
    return this.#group.entries[0]?.seq ?? this.#group.head.seq + 1;
  }
  /** Each page begins where the one before it has ended, so they load one after the other. */
  #load(range) {
    const done2 = this.#loading.then(() => this.#add(...range()));
    this.#loading = done2.catch(() => {
    });
    return done2;
  }
  async #add(from, to) {
    if (from > to || this.#isClosed) return;
    const tip = this.#group.tip?.seq ?? 0;
    const [entries, respond] = await Promise.all([this.#readEntries(from, to), this.#readResponses(from, to)]);
    if (this.#isClosed) return;
    const isOlder2 = from < this.#first;
    this.#first = Math.min(this.#first, from);
    this.#last = Math.max(this.#last, to);
    if (isOlder2) this.#view.prepend(entries);
    else this.#view.append(entries, 0);
    respond();
    this.#follow(this.#group.entries.filter(({ seq }) => seq > tip));
    this.emit("change", void 0);
  }
  /** The messages, followed by the latest change of each. */
  async #readEntries(from, to) {
    const seqs2 = Array.from({ length: to - from + 1 }, (_, at) => BigInt(from + at));
    const value = create(GetMessagesSchema, { group: groupIdBytes(this.#group.id), seqs: seqs2 });
    const answer = await this.#client.request({ case: "getMessages", value }, "messages");
    const entries = answer.entries.map((sealed) => readEntry(sealed)).filter(({ seq }) => seq >= from && seq <= to);
    const oldest = entries[0]?.seq ?? from;
    const rest = answer.more && oldest > from ? await this.#readEntries(from, oldest - 1) : [];
    return [...rest, ...entries.filter((entry) => !isChange(entry)), ...answer.changes.map((one) => readEntry(one))];
  }
  /** Returns the function that shows them. */
  async #readResponses(from, to) {
    const asked = { from, to, since: this.#view.moment };
    const group = groupIdBytes(this.#group.id);
    const value = create(GetResponsesSchema, { group, from: BigInt(from), to: BigInt(to) });
    const answer = await this.#client.request({ case: "getResponses", value }, "responses");
    return () => this.#view.respond(answer, asked);
  }
  #has(seq) {
    return seq >= this.#first && seq <= this.#last;
  }
  /** Takes new entries of the log. */
  #follow(entries) {
    const changes = entries.filter((entry) => isChange(entry) && this.#has(Number(entry.header.target)));
    if (changes.length > 0) this.#view.append(changes, 0);
    for (const { kind, header } of entries) {
      const root = kind === "recall" ? this.#group.view.get(Number(header.target))?.thread : Number(header.thread);
      if (root !== void 0 && this.#has(root)) this.#outdate(root);
    }
    this.#expire();
  }
  #expire() {
    const [start, keepFor] = this.#group.bounds();
    expireGroup(this.#expiring, start - 1, keepFor);
  }
  #outdate(seq) {
    if (this.#isClosed) return;
    this.#outdated.add(seq - (seq - 1) % MESSAGES_AT_ONCE);
    this.#timer ??= setTimeout(() => void this.#refresh(), LIST_PAUSE_MS);
  }
  async #refresh() {
    const failed = [];
    for (const from of [...this.#outdated]) {
      if (this.#isClosed) return;
      this.#outdated.delete(from);
      try {
        (await this.#readResponses(from, from + MESSAGES_AT_ONCE - 1))();
      } catch (error) {
        if (asError(error).temporary && this.#client.state === "online") failed.push(from);
      }
    }
    this.#timer = void 0;
    for (const from of [...failed, ...this.#outdated]) this.#outdate(from);
  }
};

// src/inbox_watch.ts
init_esm();
init_errors();
init_threads_pb();
init_ids();
init_limits();
async function readUnreadMentions(client, group) {
  const value = create(GetInboxSchema, { groups: [groupIdBytes(group)] });
  const { groups, unknown } = await client.request({ case: "getInbox", value }, "inbox");
  if (unknown.length > 0) throw FolkmootError.of(Code.Unavailable);
  return groups.flatMap(
    ({ mentions, unreadMentions, unreadEdits }) => mentions.filter((seq, at) => at >= mentions.length - unreadMentions || unreadEdits.includes(seq)).map(Number)
  );
}
function watchInbox(client, listener) {
  const version = () => {
    const counts = client.conversations.list.map((one) => [one.group, one.mentions, one.threads, one.threadMentions]);
    return `${client.state} ${counts.sort()}`;
  };
  let state = {};
  let last = { version: "", time: 0 };
  let timer;
  let isStopped = false;
  const check = async () => {
    if (last.version !== version() || !client.away && Date.now() - last.time >= INBOX_REFRESH_MS) {
      last = { version: version(), time: Date.now() };
      state = await client.inbox().then(
        (page) => ({ page }),
        (error) => ({ page: state.page, error: asError(error) })
      );
      if (!isStopped) listener(state);
    }
    if (!isStopped && client.state !== "closed" && client.state !== "refused") timer = setTimeout(check, LIST_PAUSE_MS);
  };
  void check();
  return () => {
    isStopped = true;
    clearTimeout(timer);
  };
}

// src/notes/notebook.ts
init_esm();
init_emitter();
init_notes_pb();
init_ids();
init_browser();

// src/notes/draft.ts
init_errors();
init_ids();

// src/notes/splice.ts
var splitsCharacter = (text, at) => (text.codePointAt(at - 1) ?? 0) > 65535;
var spliced = (text, { at, deleted, inserted }) => text.slice(0, at) + inserted + text.slice(at + deleted);
function spliceBetween(before, after, caret = 0) {
  const shorter = Math.min(before.length, after.length);
  let [start, end2] = [0, 0];
  const extendEnd = (most) => {
    while (end2 < most && before[before.length - 1 - end2] === after[after.length - 1 - end2]) end2++;
  };
  if (caret > 0) extendEnd(Math.min(shorter, after.length - caret));
  while (start < shorter - end2 && before[start] === after[start]) start++;
  extendEnd(shorter - start);
  if (splitsCharacter(before, start)) start--;
  if (splitsCharacter(before, before.length - end2)) end2--;
  return { at: start, deleted: before.length - end2 - start, inserted: after.slice(start, after.length - end2) };
}
function moved(position, splices) {
  return splices.reduce((now, { at, deleted, inserted }) => now <= at ? now : Math.max(at, now - deleted) + inserted.length, position);
}

// src/notes/draft.ts
var TEXT = ["text"];
var UNSENT_MOST = 16 * 1024;
var newId = () => hex(randomBytes(8));
var idNumber = (id) => BigInt(`0x${id}`);
var toBase64 = (bytes2) => btoa(Array.from(bytes2, (byte) => String.fromCharCode(byte)).join(""));
var fromBase64 = (text) => Uint8Array.from(atob(text), (letter) => letter.charCodeAt(0));
var toText = (_, value) => value instanceof Uint8Array ? { base64: toBase64(value) } : value;
var fromText = (_, value) => value?.base64 === void 0 ? value : fromBase64(value.base64);
var NoteDraft = class {
  #automerge;
  #progress;
  #confirmed;
  /** With the unconfirmed changes. */
  #local;
  #text;
  /** The position behind the user's last edit. */
  #caret = 0;
  /** `kept`: a result of `save`. */
  constructor(automerge, kept) {
    const fresh = { generation: 0, known: 0, changedMs: 0, previous: "0", sent: void 0, unsent: [], typed: [], mustReload: false };
    const { confirmed, ...progress } = { ...fresh, ...JSON.parse(kept ?? "{}", fromText) };
    this.#automerge = automerge;
    this.#progress = progress;
    this.#confirmed = confirmed === void 0 ? automerge.init() : automerge.load(confirmed);
    [this.#local] = automerge.applyChanges(automerge.clone(this.#confirmed), [...progress.sent?.changes ?? [], ...progress.unsent]);
    this.#text = progress.typed.reduce(spliced, this.#local.text ?? "");
  }
  save() {
    return JSON.stringify({ ...this.#progress, confirmed: this.#automerge.save(this.#confirmed) }, toText);
  }
  get text() {
    return this.#text;
  }
  /** What the unconfirmed edits insert, each piece in a line of its own. It has nothing of the note around them. */
  get unsentText() {
    const confirmed = this.#confirmed.text ?? "";
    const edits = [...this.#editsSince(this.#automerge.getHeads(this.#confirmed)), ...this.#progress.typed];
    const pieces = edits.reduce(spliced, "\0".repeat(confirmed.length)).split("\0");
    const known = new Set(confirmed.split("\n").filter((line) => line !== ""));
    const lines = pieces.filter((piece) => piece.trim() !== "").flatMap((piece) => piece.replace(/^\n+|\n+$/g, "").split("\n"));
    return lines.filter((line) => !known.has(line)).join("\n").trim();
  }
  /** Whether the home has accepted the note. */
  get exists() {
    return this.#progress.generation > 0;
  }
  get isSaved() {
    const { sent, unsent, typed } = this.#progress;
    return sent === void 0 && unsent.length === 0 && typed.length === 0;
  }
  edit(splice) {
    this.#progress.typed.push(splice);
    this.#text = spliced(this.#text, splice);
    this.#caret = splice.at + splice.inserted.length;
  }
  /** Where the caret of a writer is in the text. Undefined if the draft lacks the character before it. */
  positionOf(caret) {
    try {
      const before = this.#automerge.getCursorPosition(this.#local, TEXT, caret);
      const position = before + (splitsCharacter(this.#local.text ?? "", before + 1) ? 2 : 1);
      return Math.min(moved(position, this.#progress.typed), this.#text.length);
    } catch {
      return void 0;
    }
  }
  /** The next write. Undefined: there is none, or the note must be read first. */
  nextWrite() {
    const progress = this.#progress;
    if (progress.sent !== void 0) return progress.sent;
    this.#commit();
    if (progress.mustReload && !this.exists) this.#rebase(this.#automerge.init());
    if (progress.mustReload || progress.unsent.length === 0) return void 0;
    const before = this.#caret - (splitsCharacter(this.#text, this.#caret - 1) ? 2 : 1);
    const caret = before < 0 ? "" : this.#automerge.getCursor(this.#local, TEXT, before);
    return progress.sent = { write: newId(), previous: progress.previous, generation: progress.generation, changes: progress.unsent.splice(0), caret };
  }
  /** The home has accepted the write. */
  accepted() {
    const progress = this.#progress;
    [this.#confirmed] = this.#automerge.applyChanges(this.#confirmed, progress.sent?.changes ?? []);
    progress.previous = progress.sent?.write ?? progress.previous;
    progress.generation ||= 1;
    progress.sent = void 0;
  }
  /** The home has refused the write for good. Its edits stay. */
  refused(code) {
    const progress = this.#progress;
    progress.unsent.unshift(...progress.sent?.changes ?? []);
    progress.sent = void 0;
    progress.mustReload ||= code === Code.Conflict || code === Code.TooLarge;
  }
  /** What the draft has, for the next `GetNote`. */
  nextRead() {
    const { mustReload, generation, known } = this.#progress;
    return { generation: BigInt(mustReload ? 0 : generation), known };
  }
  /** Takes the answer. Returns how the text has changed; undefined if the note must be read again after the open write. */
  read(skipped, value) {
    const [progress, automerge] = [this.#progress, this.#automerge];
    const [generation, count, changedMs] = [Number(value.generation), skipped + value.changes.length, Number(value.changedMs)];
    const isShorter = generation < progress.generation || generation === progress.generation && count < progress.known;
    if (isShorter && changedMs > progress.changedMs) progress.mustReload = true;
    const isOtherHistory2 = progress.mustReload || generation > progress.generation;
    if (isOtherHistory2 && (progress.sent !== void 0 || skipped > 0)) return void 0;
    if (!isOtherHistory2 && (isShorter || value.changes.length === 0)) return [];
    this.#commit();
    let splices;
    if (isOtherHistory2) {
      splices = this.#rebase(automerge.applyChanges(automerge.init(), value.changes)[0]);
    } else {
      [this.#confirmed] = automerge.applyChanges(this.#confirmed, value.changes);
      splices = this.#merge(value.changes);
    }
    Object.assign(progress, { generation, known: count, changedMs });
    this.#text = this.#local.text ?? "";
    this.#caret = Math.min(moved(this.#caret, splices), this.#text.length);
    return splices;
  }
  #commit() {
    const progress = this.#progress;
    const typed = progress.typed.splice(0);
    if (typed.length === 0) return;
    const [local, changes] = this.#spliced(this.#local, typed);
    this.#local = local;
    progress.unsent.push(...changes);
    progress.mustReload ||= progress.unsent.reduce((sum, change) => sum + change.length, 0) > UNSENT_MOST && progress.unsent.length > 1;
  }
  /** Returns the edited document and its new change, if there is one. */
  #changed(before, edit) {
    const after = this.#automerge.change(before, (doc) => {
      doc.text ??= "";
      edit(doc);
    });
    const change = after === before ? void 0 : this.#automerge.getLastLocalChange(after);
    return [after, change === void 0 ? [] : [change]];
  }
  #spliced(before, splices) {
    return this.#changed(before, (doc) => {
      for (const { at, deleted, inserted } of splices) this.#automerge.splice(doc, TEXT, at, deleted, inserted);
    });
  }
  /** Adds changes of others to the local document. */
  #merge(changes) {
    const before = this.#automerge.getHeads(this.#local);
    [this.#local] = this.#automerge.applyChanges(this.#local, changes);
    return this.#editsSince(before);
  }
  /** The edits that lead from an earlier state of the local document to the current one. */
  #editsSince(heads) {
    const patches = this.#automerge.diff(this.#local, heads, this.#automerge.getHeads(this.#local));
    return patches.flatMap(({ action, path: [, at], value, length = 1 }) => {
      if (typeof at !== "number") return [];
      return action === "del" ? [{ at, deleted: length, inserted: "" }] : action === "splice" ? [{ at, deleted: 0, inserted: String(value) }] : [];
    });
  }
  /**
   * Continues on another history. What the others have written meanwhile becomes a change of the old one, where automerge
   * merges it with the unsent edits. That gives the places of these edits in the new text.
   */
  #rebase(theirs) {
    const [progress, automerge] = [this.#progress, this.#automerge];
    let splices = [];
    let mine = [{ at: 0, deleted: 0, inserted: this.#local.text ?? "" }];
    if (this.exists) {
      const [updated, changes] = this.#changed(automerge.clone(this.#confirmed), (doc) => automerge.updateText(doc, TEXT, theirs.text ?? ""));
      splices = this.#merge(changes);
      mine = this.#editsSince(automerge.getHeads(updated));
    }
    const local = automerge.clone(theirs);
    [this.#local, progress.unsent] = progress.unsent.length > 0 ? this.#spliced(local, mine) : [local, []];
    this.#confirmed = theirs;
    progress.mustReload = false;
    return splices;
  }
};

// src/notes/note.ts
init_esm();
init_backoff();
init_emitter();
init_errors();
init_notes_pb();
init_ids();

// src/notes/summary.ts
init_ids();
var WRITING_MS = 15e3;
var idText = (id) => id.toString(16).padStart(16, "0");
var writerOf = ({ user, atMs }, nowMs) => ({ user: userIdText(user), until: Date.now() + WRITING_MS - Number(nowMs - atMs) });
function summaryOf2({ id, value }, nowMs) {
  if (value === void 0 || value.deleted) return void 0;
  const { title, preview, creator, changedMs, writers } = value;
  return {
    id: idText(id),
    title,
    preview,
    creator: userIdText(creator),
    time: Number(changedMs),
    isUnsent: false,
    writers: writers.map((writer) => writerOf(writer, nowMs))
  };
}

// src/notes/note.ts
var WRITE_EVERY_MS = 600;
var SLOW_MS2 = 2500;
var READ_EVERY_MS = 1e4;
var KEEP_AFTER_MS = 200;
var sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
var Note = class extends Emitter {
  group;
  id;
  #host;
  #draft;
  #ends;
  #isLoaded;
  #users = 0;
  #edits = 0;
  /** Number of edits that the store has. */
  #keptEdits = 0;
  #isEnded = false;
  #isWriting = false;
  #isWaiting = false;
  #isHeld = false;
  #wantsRead = false;
  #reading;
  #keepTimer;
  #error;
  #writers = [];
  /** @internal `Notebook` makes it. */
  constructor(host, group, id, draft, isLoaded) {
    super();
    this.#host = host;
    this.group = group;
    this.id = id;
    this.#draft = draft;
    this.#isLoaded = isLoaded;
    const { client } = host;
    const timer = setInterval(() => this.#users > 0 && this.#read(), READ_EVERY_MS);
    this.#ends = [
      () => clearInterval(timer),
      client.on("notes", (push) => this.#pushed(push)),
      client.on("welcome", () => this.#begin()),
      client.on("state", (state) => state === "closed" ? this.#end() : this.emit("change", void 0))
    ];
    this.#begin();
  }
  /** With the edits that are not sent yet. The first line is the title. */
  get text() {
    return this.#draft.text;
  }
  get status() {
    if (this.#error !== void 0) return "refused";
    if (!this.#isLoaded) return "loading";
    if (this.#draft.isSaved) return "saved";
    const waits = this.#isWaiting || this.#host.client.state !== "online";
    return waits && this.#keptEdits === this.#edits ? "waiting" : "saving";
  }
  /** Whether the home of the group has all edits. */
  get isSaved() {
    return this.#draft.isSaved;
  }
  /** Why the group refuses the note: `too_large` beyond 16 KiB, `target_not_found` if it was deleted. The next edit tries again. */
  get error() {
    return this.#error;
  }
  /** The members who are writing, this user too, with the position of each one's caret in the text. */
  get writers() {
    const writing = this.#writers.filter(({ until }) => until > Date.now());
    return writing.map(({ user, until, caret }) => ({ user, until, position: this.#draft.positionOf(caret) }));
  }
  /** Replaces a part of the text. Needs no connection, but throws until the note is loaded. */
  edit(splice) {
    const { at, deleted, inserted } = splice;
    if (!this.#isLoaded || this.#isEnded) throw new TypeError("the note is not loaded, or closed");
    if (!(at >= 0 && deleted >= 0 && at + deleted <= this.text.length)) throw new RangeError("the edit lies outside of the text");
    if (deleted === 0 && inserted === "") return;
    this.#draft.edit(splice);
    this.#edits++;
    this.#error = void 0;
    this.#keepTimer ??= setTimeout(() => void this.#keep(), KEEP_AFTER_MS);
    void this.#write();
    this.emit("change", void 0);
  }
  /** Replaces the part between the first and the last difference. */
  setText(text) {
    this.edit(spliceBetween(this.text, text));
  }
  /** Asks for the other texts that the note has had and this user may see, the newest first. `setText` restores one. */
  async versions() {
    if (this.#isLoaded && !this.#draft.exists) return [];
    const versions = (await this.#ask({ versions: true })).notes[0]?.versions ?? [];
    const others = versions.filter(({ text }, at) => text !== this.text && versions.findIndex((one) => one.text === text) === at);
    return others.map(({ text, replacedMs }) => ({ text, time: Number(replacedMs) }));
  }
  /** Delays the edits of others, which would end the composition of an input method. */
  hold(isHeld) {
    this.#isHeld = isHeld;
    if (!isHeld && this.#wantsRead) void this.#read();
  }
  /** @internal */
  opened() {
    this.#users++;
    return this;
  }
  /** Call it once for each `open`. The note still sends its edits. */
  close() {
    this.#users--;
    this.hold(false);
    void this.#keep();
    this.#endIfDone();
  }
  /** Closes the note for all who have opened it, and forgets the edits that the group lacks. */
  async discard() {
    this.#end();
    await this.#host.keep(void 0);
  }
  #begin() {
    this.#error = void 0;
    void this.#read();
    void this.#write();
  }
  #pushed({ group, notes }) {
    if (sameBytes(group, groupIdBytes(this.group)) && notes.some(({ id }) => id === idNumber(this.id))) void this.#read();
  }
  /** Reads until no push has come meanwhile. */
  #read() {
    this.#wantsRead = true;
    const readAll = async () => {
      while (this.#wantsRead && !this.#isHeld && !this.#isEnded) {
        this.#wantsRead = false;
        await this.#readOnce().catch((thrown) => {
          const error = asError(thrown);
          if (!canSucceedLater(error) && error.code !== Code.UnknownRequest) this.#error = error;
        });
        this.emit("change", void 0);
      }
    };
    return this.#reading ??= readAll().finally(() => this.#reading = void 0);
  }
  #ask({ versions }) {
    const value = create(GetNoteSchema, { group: groupIdBytes(this.group), id: idNumber(this.id), versions, ...this.#draft.nextRead() });
    return this.#host.client.request({ case: "getNote", value }, "notes");
  }
  async #readOnce() {
    if (this.#isLoaded && !this.#draft.exists) return;
    const { notes: [note], nowMs } = await this.#ask({ versions: false });
    if (note?.value === void 0 || note.value.deleted) throw FolkmootError.of(Code.TargetNotFound);
    if (this.#error?.code === Code.TargetNotFound && !this.#isLoaded) this.#error = void 0;
    if (this.#isHeld) return void (this.#wantsRead = true);
    this.#writers = note.value.writers.map((writer) => ({ ...writerOf(writer, nowMs), caret: writer.caret }));
    const before = this.text;
    const splices = this.#draft.read(note.skipped, note.value);
    if (splices === void 0) return;
    this.#isLoaded = true;
    if (this.text !== before) this.emit("text", splices);
    if (note.value.changes.length > 0) this.#keepTimer ??= setTimeout(() => void this.#keep(), KEEP_AFTER_MS);
  }
  async #write() {
    if (this.#isWriting || this.#draft.isSaved) return;
    this.#isWriting = true;
    let [failures, pause4] = [0, WRITE_EVERY_MS];
    while (!this.#draft.isSaved && this.#error === void 0) {
      await sleep(pause4);
      if (this.#isEnded || this.#host.client.state !== "online") break;
      const slow = setTimeout(() => this.#wait(true), SLOW_MS2);
      try {
        await this.#writeOnce();
        [failures, pause4] = [0, WRITE_EVERY_MS];
        this.#wait(false);
      } catch (thrown) {
        const error = asError(thrown);
        const isOpen2 = error.code !== Code.Muted && (canSucceedLater(error) || error.code === Code.UnknownRequest);
        if (!isOpen2) this.#draft.refused(error.code);
        if (!isOpen2 && error.code !== Code.Conflict) this.#error = error;
        pause4 = error.retryAfterMs + fullJitter(failures++) * Number(isOpen2 || failures > 1);
        this.#wait(isOpen2);
      }
      clearTimeout(slow);
      await this.#keep();
    }
    this.#isWriting = false;
    if (this.#users === 0 && (this.#error?.code === Code.NotFound || this.#error?.code === Code.Banned)) await this.discard();
    this.#endIfDone();
  }
  async #writeOnce() {
    let write = this.#draft.nextWrite();
    if (write === void 0 && !this.#draft.isSaved) {
      await this.#read();
      write = this.#draft.nextWrite();
    }
    if (write === void 0) return;
    await this.#keep();
    const value = create(WriteNoteSchema, {
      group: groupIdBytes(this.group),
      id: idNumber(this.id),
      generation: BigInt(write.generation),
      changes: write.changes,
      write: idNumber(write.write),
      previous: idNumber(write.previous),
      caret: write.caret
    });
    await this.#host.client.request({ case: "writeNote", value }, "ok");
    this.#draft.accepted();
    void this.#read();
  }
  #wait(isWaiting) {
    this.#isWaiting = isWaiting;
    this.emit("change", void 0);
  }
  async #keep() {
    clearTimeout(this.#keepTimer);
    this.#keepTimer = void 0;
    if (this.#isEnded || !this.#isLoaded) return;
    const edits = this.#edits;
    await this.#host.keep(this.#draft);
    this.#keptEdits = Math.max(this.#keptEdits, edits);
    this.emit("change", void 0);
  }
  #endIfDone() {
    if (this.#users === 0 && !this.#isWriting && this.#draft.isSaved) this.#end();
  }
  #end() {
    if (this.#isEnded) return;
    this.#isEnded = true;
    clearTimeout(this.#keepTimer);
    for (const end2 of this.#ends) end2();
    this.#host.ended();
  }
};

// src/notes/notebook.ts
var textKey = (unsentKey) => unsentKey.replace("unsent", "unsent-text");
var Notebook = class extends Emitter {
  #client;
  #loadAutomerge;
  #lists = /* @__PURE__ */ new Map();
  /** The open notes, and those that still send edits. */
  #notes = /* @__PURE__ */ new Set();
  /** Make one for each client. It calls `loadAutomerge` when it opens a note: import `@automerge/automerge` there. */
  constructor(client, loadAutomerge) {
    super();
    this.#client = client;
    this.#loadAutomerge = loadAutomerge;
    client.on("notes", (push) => this.#take(push));
  }
  /** The notes of a group as far as they are known, the last changed one first. `refresh` reads them. */
  list(group) {
    const all = new Map([...this.#lists.get(group) ?? []].map(([id, { summary }]) => [id, summary]));
    for (const { id, text } of [...this.#notes].filter((note) => note.group === group && !note.isSaved)) {
      const [title = "", ...lines] = text.split("\n").filter((line) => line.trim() !== "");
      all.set(id, { id, creator: "", writers: [], ...all.get(id), title, preview: lines.slice(0, 10).join("\n"), time: Date.now(), isUnsent: true });
    }
    return [...all.values()].filter((summary) => summary !== void 0).sort((a, b) => b.time - a.time);
  }
  /** Reads the list from the device, and then from the server. It stays up to date while the group is open. */
  async refresh(group) {
    const { store } = this.#client;
    const [kept = "[]"] = this.#lists.has(group) ? [] : (await store?.notes(`list ${group}`))?.values() ?? [];
    if (!this.#lists.has(group)) this.#lists.set(group, new Map(JSON.parse(kept)));
    this.emit("list", group);
    const before = new Map(this.#lists.get(group));
    const answer = await this.#client.request({ case: "getNotes", value: create(GetNotesSchema, { group: groupIdBytes(group) }) }, "notes");
    this.#lists.set(group, new Map([...this.#lists.get(group) ?? []].filter(([id, listed]) => before.get(id) !== listed)));
    this.#take(answer);
    const list = this.#lists.get(group) ?? /* @__PURE__ */ new Map();
    void store?.keepNote(`list ${group}`, JSON.stringify([...list]));
    for (const [id, { summary }] of before) {
      if (summary !== void 0 && list.get(id)?.summary === void 0) void store?.keepNote(`saved ${group} ${id}`, void 0);
    }
  }
  /** Opens a note, also without a connection if the device has kept it. Close it when the user leaves it. */
  async open(group, id) {
    const automerge = await this.#loadAutomerge();
    await this.resume();
    const [kept] = (await this.#client.store?.notes(`saved ${group} ${id}`))?.values() ?? [];
    const known = [...this.#notes].find((note) => note.group === group && note.id === id);
    return (known ?? this.#add(group, id, new NoteDraft(automerge, kept), kept !== void 0)).opened();
  }
  /** Opens an empty note. The group has it after the first edit. */
  async create(group) {
    return this.#add(group, newId(), new NoteDraft(await this.#loadAutomerge()), true).opened();
  }
  /** Deletes a note for all members. Only its creator and admins can do this. */
  async delete(group, id) {
    await this.#client.request({ case: "deleteNote", value: create(DeleteNoteSchema, { group: groupIdBytes(group), id: idNumber(id) }) }, "ok");
    await Promise.all([...this.#notes].filter((note) => note.group === group && note.id === id).map((note) => note.discard()));
    const listed = this.#lists.get(group);
    listed?.set(id, { change: (listed.get(id)?.change ?? 0) + 1, summary: void 0 });
    this.emit("list", group);
  }
  /** Sends the edits that closed tabs and earlier runs have left in the store, or see `returned`. Call it when the client starts. */
  async resume() {
    const { store } = this.#client;
    if (store === void 0) return;
    const adopt = async () => {
      const living = await livingTabs();
      const unsent = await store.notes("unsent");
      for (const [key, kept] of unsent) {
        const [kind, group = "", id = "", tab] = key.split(" ");
        if (tab === store.tab || living.some((lock) => lock.endsWith(` tab ${tab}`))) continue;
        if (kind !== "unsent") {
          if (unsent.has(key.replace("unsent-text", "unsent"))) continue;
          await this.#client.addToDraft(group, kept);
          await store.keepNote(key, void 0);
          this.emit("returned", group);
          continue;
        }
        const draft = new NoteDraft(await this.#loadAutomerge(), kept);
        const ownKey = this.#unsentKey(group, id);
        await this.#keepUnsent(ownKey, draft);
        await this.#keepUnsent(key, void 0);
        this.#add(group, id, draft, true, ownKey);
      }
    };
    await (globalThis.navigator?.locks?.request(`${store.channel} notes`, adopt) ?? adopt());
  }
  #unsentKey(group, id) {
    return `unsent ${group} ${id} ${this.#client.store?.tab} ${newId()}`;
  }
  /** Without a draft, it deletes the edits. In this order, only a sign-out leaves a text without its note. */
  async #keepUnsent(key, draft) {
    const { store } = this.#client;
    await Promise.all([
      draft && store?.keepNote(key, draft.save()),
      store?.keepNote(textKey(key), draft?.unsentText || void 0),
      draft === void 0 && store?.keepNote(key, void 0)
    ]);
  }
  #add(group, id, draft, isLoaded, unsentKey = this.#unsentKey(group, id)) {
    const { store } = this.#client;
    const host = {
      client: this.#client,
      keep: async (kept) => {
        this.emit("list", group);
        if (kept?.isSaved === false) return this.#keepUnsent(unsentKey, kept);
        await Promise.all([store?.keepNote(`saved ${group} ${id}`, kept?.exists ? kept.save() : void 0), this.#keepUnsent(unsentKey, void 0)]);
      },
      ended: () => {
        this.#notes.delete(note);
        this.emit("list", group);
      }
    };
    const note = new Note(host, group, id, draft, isLoaded);
    this.#notes.add(note);
    this.emit("list", group);
    return note;
  }
  #take({ group: bytes2, notes, nowMs }) {
    const group = groupIdText(bytes2);
    const list = this.#lists.get(group);
    if (list === void 0) return;
    for (const note of notes) {
      const [id, change] = [idText(note.id), Number(note.value?.change ?? 0n)];
      if (change >= (list.get(id)?.change ?? 0)) list.set(id, { change, summary: summaryOf2(note, nowMs) });
    }
    this.emit("list", group);
  }
};

// src/scheduled.ts
init_esm();
init_app_data();
init_attachments();
init_errors();
init_entry_pb();
init_scheduled_pb();
init_ids();
init_link_preview();
function messageOf2(id, post, time) {
  const { text = "", attach = [], kind, data, mentions = [], mentionsAll = false, replyTo = 0, thread = 0, alsoInGroup = false } = post;
  const preview = post.preview && { ...post.preview, picture: new Uint8Array() };
  const body = toBinary(ContentSchema, contentOf(text, { attachments: attach, forwarded: 0, poll: void 0, preview, contentKind: kind, data }));
  return { id, atMs: BigInt(Math.round(time)), body, mentions: mentions.map(userIdBytes), mentionsAll, replyTo: BigInt(replyTo), thread: BigInt(thread), alsoInGroup };
}
var Scheduled = class {
  #client;
  #group;
  #id;
  constructor(client, group) {
    this.#client = client;
    this.#group = groupIdBytes(group);
    this.#id = group;
  }
  /** The messages of this user in the group, the earliest first. */
  async list() {
    if (await this.#client.openingOf(this.#id)?.hasNothingScheduled()) return [];
    const { messages } = await this.#client.request({ case: "getScheduled", value: create(GetScheduledSchema, { group: this.#group }) }, "scheduled");
    return messages.map(({ id, atMs, body, thread, replyTo, mentions: users, mentionsAll, alsoInGroup, refused }) => {
      const content = fromBinary(ContentSchema, body);
      const shown2 = { text: content.fallback ? "" : content.text, mentions: users.map(userIdText), preview: previewOf(content.preview) };
      const attachments = content.attachments.map(attachmentOf);
      const post = {
        ...shown2,
        attach: attachments,
        mentionsAll,
        kind: content.kind || void 0,
        data: dataFromWire(content.data),
        ...thread > 0n && { thread: Number(thread), alsoInGroup },
        ...replyTo > 0n && { replyTo: Number(replyTo) }
      };
      return {
        id,
        time: Number(atMs),
        ...shown2,
        attachments,
        kind: post.kind,
        data: post.data,
        thread: post.thread,
        post,
        error: refused === 0 ? void 0 : FolkmootError.of(refused)
      };
    });
  }
  /**
   * Lets the home post a message at `time`, at most a year ahead, if this user may post then. No device has to be connected.
   * A user can schedule 50 messages with 12 KiB in a group. After an unclear failure, repeat the call with the same random `id`.
   */
  async add(post, time, id = newDevice()) {
    const message = messageOf2(id, post, time);
    this.#client.openingOf(this.#id)?.outdate("nothingScheduled");
    await this.#client.request({ case: "schedule", value: create(ScheduleSchema, { group: this.#group, message }) }, "ok");
    return id;
  }
  /** Gives a message another content and time; its id stays. Rejects like `move`. After an unclear failure, repeat the call. */
  async replace(id, post, time) {
    const message = messageOf2(id, post, time);
    await this.#client.request({ case: "editScheduled", value: create(EditScheduledSchema, { group: this.#group, message }) }, "ok");
  }
  /** Gives a message another time; a past one means now. Rejects with `target_not_found` if it is already sent. */
  async move(id, time) {
    await this.#client.request({ case: "reschedule", value: create(RescheduleSchema, { group: this.#group, id, atMs: BigInt(Math.round(time)) }) }, "ok");
  }
  /** Rejects like `move`. */
  async cancel(id) {
    await this.#client.request({ case: "reschedule", value: create(RescheduleSchema, { group: this.#group, id }) }, "ok");
  }
};

// src/sender_recall.ts
init_esm();
init_backoff();
init_entry();
init_errors();
init_client_pb();
init_ids();
init_limits();
var [PAGES_MOST, RECALLS_MOST] = [100, 1e3];
var [ATTEMPTS_MOST, PAUSE_MOST_MS] = [5, 1e4];
var SenderRecall = class {
  /** Messages that all runs have recalled. */
  recalled = 0;
  /** Messages whose recall the server has refused, such as red packets that still contain money. */
  refused = 0;
  #client;
  #group;
  #sender;
  #since;
  /** The next page ends before this seq. 0: the newest page; 1: there is none. */
  #before = 0;
  /** The messages of the last page that are still to be recalled. */
  #found = [];
  /** The targets of the recalls that were read, until the pages reach them. */
  #gone = /* @__PURE__ */ new Set();
  /** `since` is in milliseconds since 1970. Messages that this user cannot read stay. */
  constructor(client, group, sender, since) {
    this.#client = client;
    this.#group = group;
    this.#sender = sender;
    this.#since = since;
  }
  /**
   * Recalls one message after the other, the newest first. Resolves to false if it has stopped at its limits or at
   * `signal`, and rejects with a FolkmootError. In both cases, the next run continues at that place.
   */
  async run(signal) {
    let [pages, recalls, failures] = [0, 0, 0];
    while (this.#found.length > 0 || this.#before !== 1) {
      const seq = this.#found.at(-1);
      if (signal?.aborted || (seq === void 0 ? pages++ >= PAGES_MOST : recalls++ >= RECALLS_MOST)) return false;
      try {
        await (seq === void 0 ? this.#read() : this.#recall(seq));
        failures = 0;
      } catch (thrown) {
        const error = asError(thrown);
        if (!error.temporary || ++failures >= ATTEMPTS_MOST || error.retryAfterMs > PAUSE_MOST_MS) throw error;
        await new Promise((resolve) => setTimeout(resolve, Math.max(error.retryAfterMs, fullJitter(failures))));
      }
    }
    return true;
  }
  async #read() {
    const group = groupIdBytes(this.#group);
    const value = create(HistorySchema, { group, before: BigInt(this.#before), limit: LARGE_PAGE, backward: true });
    const page = await this.#client.request({ case: "history", value }, "log");
    const entries = page.entries.map((sealed) => readEntry(sealed));
    for (const { kind, header } of entries) if (kind === "recall") this.#gone.add(Number(header.target));
    const recent = entries.filter(({ time }) => time >= this.#since);
    this.#before = recent.length === 0 ? 1 : entries[0]?.seq ?? 1;
    this.#found = recent.filter(({ seq }) => !this.#gone.delete(seq)).filter(({ kind, sender }) => sender === this.#sender && (kind === "message" || kind === "action")).map(({ seq }) => seq);
  }
  async #recall(seq) {
    try {
      await this.#client.group(this.#group).moderation.recall(seq);
      this.recalled++;
    } catch (error) {
      const { code } = asError(error);
      if (code !== Code.Forbidden && code !== Code.TargetNotFound) throw error;
      this.refused++;
    }
    this.#found.pop();
  }
};

// src/stickers.ts
init_esm();
init_attachments();
init_entry_pb();
init_stickers_pb();
init_ids();
init_limits();
var stickerPost = ({ name, file }) => ({ text: `:${name}:`, kind: STICKER_KIND, attach: [file] });
async function copySticker({ name, isEmoji: isEmoji2, file }, from, to) {
  const [copy = file] = await from.media.copyTo(to.id, [{ ...file, thumbnail: void 0 }]);
  return { name, isEmoji: isEmoji2, file: copy };
}
var Stickers = class {
  #client;
  #group;
  constructor(client, group) {
    this.#client = client;
    this.#group = groupIdBytes(group);
  }
  async list() {
    const { stickers } = await this.#client.request({ case: "getStickers", value: create(GetStickersSchema, { group: this.#group }) }, "stickers");
    return stickers.map(({ name, emoji, by, object, type, size, width, height }) => ({ name, isEmoji: emoji, by: userIdText(by), file: attachmentOf(create(AttachmentSchema, { name, object, type, size, width, height })) }));
  }
  /**
   * Adds a picture that this user has uploaded with `group.media`: at most 1 MiB, and 1,024 pixels on each side. A group can
   * have 200. Rejects with `already_exists` if the name is taken.
   */
  async add({ name, isEmoji: isEmoji2, file }) {
    const { object, type, size, width, height } = toWire(file);
    const value = create(AddStickerSchema, { group: this.#group, sticker: { name, emoji: isEmoji2, object, type, size, width, height } });
    await this.#client.request({ case: "addSticker", value }, "ok");
  }
  /** Members remove their own ones, and admins all. Messages with the sticker keep it. */
  async remove(name) {
    await this.#client.request({ case: "removeSticker", value: create(RemoveStickerSchema, { group: this.#group, name }) }, "ok");
  }
};
export {
  BrowserStore,
  Call,
  Code,
  Directory,
  Folkmoot,
  FolkmootError,
  Group,
  HistoryWindow,
  LocalCode,
  Notebook,
  REPORT_REASONS,
  REPORT_TEXT_MAX,
  Rings,
  Role,
  Rules,
  Scheduled,
  SenderRecall,
  SqliteStore,
  Stickers,
  Upload,
  badge,
  clientMsgIdText,
  copySticker,
  forwardedCopies,
  genesis,
  groupIdBytes,
  groupIdText,
  hex,
  hlcMillis,
  isDirect,
  isEncrypted,
  messageIdBytes,
  messageIdText,
  moved,
  nativePlatform,
  newDevice,
  newPushKey,
  openPush,
  pollOf,
  readBan,
  readCall,
  readCallSummary,
  readUnreadMentions,
  spliceBetween,
  stickerPost,
  testCalls,
  userIdBytes,
  userIdText,
  watchInbox
};
/*!
@bufbuild/protobuf

Copyright 2021-2026 Buf Technologies, Inc.

Licensed under the Apache License, Version 2.0 (the "License");
you may not use this file except in compliance with the License.
You may obtain a copy of the License at

     http://www.apache.org/licenses/LICENSE-2.0

Unless required by applicable law or agreed to in writing, software
distributed under the License is distributed on an "AS IS" BASIS,
WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
See the License for the specific language governing permissions and
limitations under the License.

@bufbuild/protobuf

Copyright 2008 Google Inc.  All rights reserved.

Redistribution and use in source and binary forms, with or without
modification, are permitted provided that the following conditions are
met:

* Redistributions of source code must retain the above copyright
notice, this list of conditions and the following disclaimer.
* Redistributions in binary form must reproduce the above
copyright notice, this list of conditions and the following disclaimer
in the documentation and/or other materials provided with the
distribution.
* Neither the name of Google Inc. nor the names of its
contributors may be used to endorse or promote products derived from
this software without specific prior written permission.

THIS SOFTWARE IS PROVIDED BY THE COPYRIGHT HOLDERS AND CONTRIBUTORS
"AS IS" AND ANY EXPRESS OR IMPLIED WARRANTIES, INCLUDING, BUT NOT
LIMITED TO, THE IMPLIED WARRANTIES OF MERCHANTABILITY AND FITNESS FOR
A PARTICULAR PURPOSE ARE DISCLAIMED. IN NO EVENT SHALL THE COPYRIGHT
OWNER OR CONTRIBUTORS BE LIABLE FOR ANY DIRECT, INDIRECT, INCIDENTAL,
SPECIAL, EXEMPLARY, OR CONSEQUENTIAL DAMAGES (INCLUDING, BUT NOT
LIMITED TO, PROCUREMENT OF SUBSTITUTE GOODS OR SERVICES; LOSS OF USE,
DATA, OR PROFITS; OR BUSINESS INTERRUPTION) HOWEVER CAUSED AND ON ANY
THEORY OF LIABILITY, WHETHER IN CONTRACT, STRICT LIABILITY, OR TORT
(INCLUDING NEGLIGENCE OR OTHERWISE) ARISING IN ANY WAY OUT OF THE USE
OF THIS SOFTWARE, EVEN IF ADVISED OF THE POSSIBILITY OF SUCH DAMAGE.

Code generated by the Protocol Buffer compiler is owned by the owner
of the input file used when generating it.  This code is not
standalone and requires a support library to be linked with it.  This
support library is itself covered by the above license.

@noble/hashes

The MIT License (MIT)

Copyright (c) 2022 Paul Miller (https://paulmillr.com)

Permission is hereby granted, free of charge, to any person obtaining a copy
of this software and associated documentation files (the “Software”), to deal
in the Software without restriction, including without limitation the rights
to use, copy, modify, merge, publish, distribute, sublicense, and/or sell
copies of the Software, and to permit persons to whom the Software is
furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in
all copies or substantial portions of the Software.

THE SOFTWARE IS PROVIDED “AS IS”, WITHOUT WARRANTY OF ANY KIND, EXPRESS OR
IMPLIED, INCLUDING BUT NOT LIMITED TO THE WARRANTIES OF MERCHANTABILITY,
FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE
AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER
LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR OTHERWISE, ARISING FROM,
OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN
THE SOFTWARE.

@noble/ciphers

The MIT License (MIT)

Copyright (c) 2022 Paul Miller (https://paulmillr.com)
Copyright (c) 2016 Thomas Pornin <pornin@bolet.org>

Permission is hereby granted, free of charge, to any person obtaining a copy
of this software and associated documentation files (the “Software”), to deal
in the Software without restriction, including without limitation the rights
to use, copy, modify, merge, publish, distribute, sublicense, and/or sell
copies of the Software, and to permit persons to whom the Software is
furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in
all copies or substantial portions of the Software.

THE SOFTWARE IS PROVIDED “AS IS”, WITHOUT WARRANTY OF ANY KIND, EXPRESS OR
IMPLIED, INCLUDING BUT NOT LIMITED TO THE WARRANTIES OF MERCHANTABILITY,
FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE
AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER
LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR OTHERWISE, ARISING FROM,
OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN
THE SOFTWARE.
*/
//# sourceMappingURL=folkmoot.js.map
