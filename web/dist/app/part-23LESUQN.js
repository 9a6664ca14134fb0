import{c as o,d as r,e as m,f as p}from"./part-ZJLYVOZS.js";import"./part-B52IB6VL.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
