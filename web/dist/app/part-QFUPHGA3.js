import{c as o,d as r,e as m,f as p}from"./part-MT2OR3JI.js";import"./part-PJWWQQZI.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
