import{c as o,d as r,e as m,f as p}from"./part-74BYEDUX.js";import"./part-7TDMUSDX.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
