import{c as o,d as r,e as m,f as p}from"./part-DXKO5XZQ.js";import"./part-MGTY7JVR.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
