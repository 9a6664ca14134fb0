import{c as o,d as r,e as m,f as p}from"./part-4P3D6R4A.js";import"./part-KRTNZCMD.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
